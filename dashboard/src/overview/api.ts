import { useQuery } from "@tanstack/react-query";
import { get, getAll, type Schemas } from "../api/http";
import { useCan } from "../api/permissions";
import { pollEvery } from "../api/queries";

export type FailingService = Schemas["NamespacedService"];

export type StalledRollout = Schemas["NamespacedRollout"];
export type FailedSource = Schemas["SourceSummary"];
export type RejectedItem = Schemas["RejectedItem"];
export type MissedRequest = Schemas["NamespacedRequest"];

export interface FailingServices {
  readonly services: readonly FailingService[];
  readonly complete: boolean;
}

const SHOWN_MAX = 100;
const CHANGES_MAX = 8;
const HOSTS_MAX = 1_000;
const ZONES_MAX = 10_000;
/** Rollouts are listed by item, and one change can have 1,000 items. */
const ROLLOUT_ITEMS_MAX = 10_000;
/** The maximum number of missed requests or failed sources to read. */
const STALLED_MAX = 1_000;
/** These queries are polled so that the alert for a failed query clears by itself. */
const POLL_MILLIS = 15_000;

/** Lists the unhealthy services of all namespaces. */
export function useFailingServices() {
  return useQuery({
    queryKey: ["overview", "services"],
    queryFn: async ({ signal }): Promise<FailingServices> => {
      const found: FailingService[] = [];
      let cursor: string | undefined;
      do {
        const page = await get("services", {
          query: { failing: true, limit: SHOWN_MAX, cursor },
          signal,
        });
        found.push(...page.services);
        cursor = page.next;
      } while (cursor !== undefined && found.length < SHOWN_MAX);
      return { services: found, complete: cursor === undefined };
    },
    meta: { watches: ["/services"] },
    // Mass-failure protection is not in the tree, so it produces no watch events.
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useLastChanges() {
  return useQuery({
    queryKey: ["overview", "changes"],
    queryFn: async ({ signal }) => {
      const page = await get("changes", { query: { limit: CHANGES_MAX }, signal });
      return page.changes;
    },
    meta: { watches: ["/history"] },
  });
}

export function useZones() {
  return useQuery({
    queryKey: ["overview", "zones"],
    enabled: useCan("read", "/zones"),
    queryFn: async ({ signal }) =>
      (await getAll("zones", "zones", { signal, max: ZONES_MAX })).entries,
    meta: { watches: ["/muster/zones"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useHosts() {
  return useQuery({
    queryKey: ["overview", "hosts"],
    enabled: useCan("read", "/hosts"),
    queryFn: async ({ signal }) =>
      (await getAll("hosts", "hosts", { signal, max: HOSTS_MAX })).entries,
    meta: { watches: ["/muster/hosts"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Lists the halted, paused and waiting rollouts of all namespaces. */
export function useStalledRollouts() {
  return useQuery({
    queryKey: ["overview", "rollouts"],
    queryFn: async ({ signal }) => {
      const pages = (["halted", "paused", "running"] as const).map((state) =>
        getAll("rollouts", "rollouts", { signal, query: { state }, max: ROLLOUT_ITEMS_MAX }),
      );
      return (await Promise.all(pages))
        .flatMap(({ entries }) => entries)
        .filter(({ rollout }) => rollout.state !== "running" || rollout.waiting);
    },
    meta: { watches: ["/muster/rollouts"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Lists the change requests, in all namespaces, whose scheduled publication failed. */
export function useMissedRequests() {
  return useQuery({
    queryKey: ["overview", "requests"],
    queryFn: async ({ signal }) => {
      const query = { missed: true };
      const options = { signal, query, max: STALLED_MAX };
      return (await getAll("change-requests", "requests", options)).entries;
    },
    meta: { watches: ["/muster/change-requests"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Lists the Git sources, in all namespaces, whose last sync failed. */
export function useFailedSources() {
  return useQuery({
    queryKey: ["overview", "sources"],
    queryFn: async ({ signal }) => {
      const options = { signal, query: { failed: true }, max: STALLED_MAX };
      return (await getAll("sources", "sources", options)).entries;
    },
    meta: { watches: ["/muster/sources"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Lists the published items, in all namespaces, that processes reject. */
export function useRejectedItems() {
  return useQuery({
    queryKey: ["overview", "rejections"],
    queryFn: async ({ signal }) => (await get("rejections", { signal })).rejections,
    // A user who may not read the cluster's state receives only the events of deliveries and items.
    meta: { watches: ["/muster/rejections", "/muster/deliveries", "/config"] },
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}
