import { keepPreviousData, queryOptions, useQuery } from "@tanstack/react-query";
import { formWith, get, type Schemas } from "./http";

export type Instance = Schemas["ServiceInstance"];

export type Health = Instance["health"];

export type Protection = Schemas["Protection"];

/** Identifies a service. */
export interface ServiceName {
  readonly namespace: string;
  readonly service: string;
}

/** Whether a list also has the instances that are registered in other regions. */
type Regions = "own" | "all";

const INSTANCES_MAX = 20_000;

export function serviceKey({ namespace, service }: ServiceName, ...below: readonly string[]) {
  return ["services", namespace, service, ...below];
}

export interface Instances {
  readonly instances: readonly Instance[];
  /** False if the list was truncated. */
  readonly complete: boolean;
  readonly protected: Protection | undefined;
}

async function readInstances(
  name: ServiceName,
  where: string,
  regions: Regions,
  health: "passing" | undefined,
  signal: AbortSignal,
): Promise<Instances> {
  const instances: Instance[] = [];
  let cursor: string | undefined;
  let protection: Protection | undefined;
  do {
    const list = await get("namespaces/{namespace}/services/{service}/instances", {
      path: name,
      query: { where, regions, health, limit: 1000, cursor },
      signal,
    });
    const page = formWith("instances", list);
    instances.push(...page.instances);
    protection = page.protected;
    cursor = page.next;
  } while (cursor !== undefined && instances.length < INSTANCES_MAX);
  return { instances, complete: cursor === undefined, protected: protection };
}

export function instancesQuery(
  name: ServiceName,
  where: string,
  regions: Regions = "own",
  health?: "passing",
) {
  return queryOptions({
    queryKey: serviceKey(name, "instances", where, regions, health ?? ""),
    queryFn: ({ signal }) => readInstances(name, where, regions, health, signal),
    meta: { watches: [`/services/${name.namespace}/${name.service}`] },
  });
}

/**
 * Lists the instances that match a selector, or all if it is empty. The previous result stays while
 * it loads.
 */
export function useInstances(name: ServiceName, where = "", regions?: Regions) {
  return useQuery({ ...instancesQuery(name, where, regions), placeholderData: keepPreviousData });
}

/** An instance's health, unless it is draining or in maintenance. */
export type InstanceStatus = Health | "draining" | "maintenance";

export function statusOf(
  instance: Pick<Instance, "health" | "draining" | "maintenance">,
): InstanceStatus {
  if (instance.maintenance !== undefined) return "maintenance";
  return instance.draining ? "draining" : instance.health;
}
