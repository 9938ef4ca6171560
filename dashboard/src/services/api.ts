import { useMutation, useQueries, useQuery, useQueryClient } from "@tanstack/react-query";
import { call, get, getAll, type ApiProblem, type Schemas } from "../api/http";
import { pathIn } from "../api/namespaces";
import { resourceIn, useCan, type Verb } from "../api/permissions";
import { pollEvery } from "../api/queries";
import { servicePath, serviceKey, instancesQuery, type ServiceName } from "../api/instances";

export type ServiceSummary = Schemas["ServiceSummary"];
export type Settings = Schemas["Service"];
export type Weight = Schemas["Weight"];
export type InstanceDetail = Schemas["InstanceDetail"];
export type Subscriber = Schemas["Subscriber"];
export type Subscribers = Schemas["SubscriberList"];
export type Drain = Schemas["DrainStatus"];
export type Zone = Schemas["Zone"];
export type Host = Schemas["Host"];

const SERVICES_MAX = 100_000;
const SUBSCRIBERS_MAX = 1_000;
const POLL_MILLIS = 3_000;
const DRAIN_POLL_MILLIS = 1_000;

/** Whether the current user has this permission on the service. */
export function useCanOnService(verb: Verb, { namespace, service }: ServiceName): boolean {
  return useCan(verb, resourceIn(namespace, "services", service));
}

export function useServices(namespace: string) {
  return useQuery({
    queryKey: ["services", namespace],
    queryFn: async ({ signal }) => {
      const path = pathIn(namespace, "services");
      const all = await getAll<ServiceSummary>(path, "services", { signal, max: SERVICES_MAX });
      return all.entries;
    },
    meta: { watches: [`/services/${namespace}`] },
  });
}

/** Fetches a service's settings. */
export function useSettings(name: ServiceName) {
  return useQuery({
    queryKey: serviceKey(name, "settings"),
    queryFn: ({ signal }) => get<Settings>(servicePath(name), { signal }),
    meta: { watches: [`/services/${name.namespace}/${name.service}/.service`] },
  });
}

interface Change {
  readonly body: Schemas["ServiceBody"];
  readonly ifRevision: number;
}

/**
 * Writes a service's settings if they are still at the given revision.
 *
 * @param part the subresource to write instead, such as `weights`
 */
export function useSaveSettings(name: ServiceName, ...part: readonly string[]) {
  const queries = useQueryClient();
  return useMutation<Settings, ApiProblem, Change>({
    mutationFn: async (options) =>
      (await call<Settings>("PUT", servicePath(name, ...part), options)).data,
    onSuccess: (settings) => queries.setQueryData(serviceKey(name, "settings"), settings),
  });
}

/** Lists the matching instances for each selector. */
export function useSelectorMatches(name: ServiceName, selectors: readonly string[]) {
  return useQueries({ queries: selectors.map((where) => instancesQuery(name, where)) });
}

/** Fetches an instance with its health details. */
export function useInstance(name: ServiceName, id: string) {
  return useQuery({
    queryKey: serviceKey(name, "instance", id),
    queryFn: ({ signal }) => get<InstanceDetail>(servicePath(name, "instances", id), { signal }),
    meta: { watches: [`/services/${name.namespace}/${name.service}/${id}`] },
  });
}

function readSubscribers(name: ServiceName, signal: AbortSignal): Promise<Subscribers> {
  const query = { limit: SUBSCRIBERS_MAX };
  return get<Subscribers>(servicePath(name, "subscribers"), { query, signal });
}

export function useSubscribers(name: ServiceName) {
  return useQuery({
    queryKey: serviceKey(name, "subscribers"),
    queryFn: ({ signal }) => readSubscribers(name, signal),
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}

/** Polls which subscribers have confirmed a drain, even after the drain completes. */
export function useDrain(name: ServiceName, id: string) {
  return useQuery({
    queryKey: serviceKey(name, "drain", id),
    queryFn: async ({ signal }) => {
      const drain = await get<Drain>(servicePath(name, "instances", id, "drain"), { signal });
      return { drain, all: await readSubscribers(name, signal) };
    },
    refetchInterval: pollEvery(DRAIN_POLL_MILLIS),
    staleTime: 0,
  });
}

export function useZones() {
  return useQuery({
    queryKey: ["zones"],
    enabled: useCan("read", "/zones"),
    queryFn: async ({ signal }) =>
      (await getAll<Zone>("zones", "zones", { signal, max: SERVICES_MAX })).entries,
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: { watches: ["/muster/zones"] },
  });
}

export function useHosts() {
  return useQuery({
    queryKey: ["hosts"],
    enabled: useCan("read", "/hosts"),
    queryFn: async ({ signal }) =>
      (await getAll<Host>("hosts", "hosts", { signal, max: SERVICES_MAX })).entries,
    meta: { watches: ["/muster/hosts"] },
  });
}

export async function beginMaintenance(address: string, reason: string) {
  const path = `hosts/${encodeURIComponent(address)}/maintenance`;
  return (await call<Schemas["MaintenanceChanged"]>("PUT", path, { body: { reason } })).data;
}

export async function endMaintenance(address: string) {
  const path = `hosts/${encodeURIComponent(address)}/maintenance`;
  return (await call<Schemas["MaintenanceChanged"]>("DELETE", path)).data;
}
