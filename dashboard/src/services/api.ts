import { useMutation, useQueries, useQuery, useQueryClient } from "@tanstack/react-query";
import { call, get, getAll, type ApiProblem, type Schemas } from "../api/http";
import { resourceIn, useCan, type Verb } from "../api/permissions";
import { pollEvery } from "../api/queries";
import { serviceKey, instancesQuery, type Instances, type ServiceName } from "../api/instances";

export type ServiceSummary = Schemas["ServiceSummary"];
export type Settings = Schemas["Service"];
export type Weight = Schemas["Weight"];
export type InstanceDetail = Schemas["InstanceDetail"];
export type Subscriber = Schemas["Subscriber"];
export type Subscribers = Schemas["SubscriberList"];
export type Drain = Schemas["DrainStatus"];
export type History = Schemas["ServiceHistory"];
export type Zone = Schemas["Zone"];
export type Host = Schemas["Host"];

export const SERVICE = "namespaces/{namespace}/services/{service}";
export const INSTANCE = `${SERVICE}/instances/{id}` as const;

const SERVICES_MAX = 100_000;
const SUBSCRIBERS_MAX = 1_000;
const POLL_MILLIS = 3_000;
const DRAIN_POLL_MILLIS = 1_000;

/** Whether the current user has this permission on the service. */
export function useCanOnService(verb: Verb, { namespace, service }: ServiceName): boolean {
  return useCan(verb, resourceIn(namespace, "services", service));
}

/** Reads a service's history, or only the events of one instance. */
export function useHistory(name: ServiceName, instance = "") {
  const { namespace, service } = name;
  return useQuery({
    queryKey: serviceKey(name, "history", instance),
    queryFn: ({ signal }) => get(`${SERVICE}/history`, { path: name, query: { instance }, signal }),
    meta: { watches: [`/muster/service-history/${namespace}/${service}`] },
  });
}

/** Lists all services of a namespace, or those that the server finds failing. */
export function useServices(namespace: string, failing?: true) {
  return useQuery({
    queryKey: ["services", namespace, { failing }],
    queryFn: async ({ signal }) => {
      const options = { path: { namespace }, query: { failing }, signal, max: SERVICES_MAX };
      return (await getAll("namespaces/{namespace}/services", "services", options)).entries;
    },
    meta: { watches: [`/services/${namespace}`] },
  });
}

/** Fetches a service's settings. */
export function useSettings(name: ServiceName) {
  return useQuery({
    queryKey: serviceKey(name, "settings"),
    queryFn: ({ signal }) => get(SERVICE, { path: name, signal }),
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
 * @param route the service, or only its weights
 */
export function useSaveSettings(
  name: ServiceName,
  route: typeof SERVICE | `${typeof SERVICE}/weights`,
) {
  const queries = useQueryClient();
  return useMutation<Settings, ApiProblem, Change>({
    mutationFn: async (options) => (await call("PUT", route, { path: name, ...options })).data,
    onSuccess: (settings) => queries.setQueryData(serviceKey(name, "settings"), settings),
  });
}

/**
 * Lists, for each selector, the matching instances that serve unless their weight is 0. These are
 * the ones that the server lists as passing and does not mark as kept.
 */
export function useSelectorMatches(name: ServiceName, selectors: readonly string[]) {
  return useQueries({
    queries: selectors.map((where) => ({
      ...instancesQuery(name, where, "own", "passing"),
      select: ({ instances }: Instances) => instances.filter(({ kept }) => !kept),
    })),
  });
}

/** Fetches an instance with its health details. */
export function useInstance(name: ServiceName, id: string) {
  return useQuery({
    queryKey: serviceKey(name, "instance", id),
    queryFn: ({ signal }) => get(INSTANCE, { path: { ...name, id }, signal }),
    // Its traffic also depends on the service's weight rules.
    meta: { watches: [`/services/${name.namespace}/${name.service}`] },
  });
}

function readSubscribers(name: ServiceName, signal: AbortSignal): Promise<Subscribers> {
  const query = { limit: SUBSCRIBERS_MAX };
  return get(`${SERVICE}/subscribers`, { path: name, query, signal });
}

export function useSubscribers(name: ServiceName) {
  return useQuery({
    queryKey: serviceKey(name, "subscribers"),
    queryFn: ({ signal }) => readSubscribers(name, signal),
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}

/** Returns whether no other instance of the service serves, or undefined while that is unknown. */
export function useIsLastServing(name: ServiceName, id: string): boolean | undefined {
  return useQuery({
    queryKey: serviceKey(name, "last", id),
    queryFn: async ({ signal }) =>
      (await get(`${INSTANCE}/drain`, { path: { ...name, id }, signal })).lastServing === true,
    meta: { watches: [`/services/${name.namespace}/${name.service}`] },
  }).data;
}

/** Polls which subscribers have confirmed a drain, even after the drain completes. */
export function useDrain(name: ServiceName, id: string) {
  return useQuery({
    queryKey: serviceKey(name, "drain", id),
    queryFn: async ({ signal }) => {
      const drain = await get(`${INSTANCE}/drain`, { path: { ...name, id }, signal });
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
      (await getAll("zones", "zones", { signal, max: SERVICES_MAX })).entries,
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: { watches: ["/muster/zones"] },
  });
}

export function useHosts() {
  return useQuery({
    queryKey: ["hosts"],
    enabled: useCan("read", "/hosts"),
    queryFn: async ({ signal }) =>
      (await getAll("hosts", "hosts", { signal, max: SERVICES_MAX })).entries,
    meta: { watches: ["/muster/hosts"] },
  });
}

/** Fetches what a host's maintenance would take out of traffic. */
export function useMaintenancePreview(address: string) {
  return useQuery({
    queryKey: ["hosts", "preview", address],
    enabled: address !== "",
    queryFn: ({ signal }) =>
      get("hosts/{address}/maintenance/preview", { path: { address }, signal }),
    // An answer from an earlier dialog may no longer be true.
    gcTime: 0,
    retry: false,
  });
}

export async function beginMaintenance(address: string, body: Schemas["Maintenance"]) {
  return (await call("PUT", "hosts/{address}/maintenance", { path: { address }, body })).data;
}

export async function endMaintenance(address: string) {
  return (await call("DELETE", "hosts/{address}/maintenance", { path: { address } })).data;
}
