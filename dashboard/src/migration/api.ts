import { keepPreviousData, useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { call, get, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";

export type Migration = Schemas["Migration"];
export type MigratingService = Schemas["MigratingService"];
export type ConsumerGroup = Schemas["ConsumerGroup"];
export type Bridge = Schemas["BridgeView"];
export type BridgeBody = Schemas["BridgeBody"];

/** Both are polled: consumers cause no events, and only administrators receive a bridge's. */
const POLL_MILLIS = 3_000;
const SERVICES_SHOWN_MAX = 200;

export function useMigration(namespace: string, search: string) {
  return useQuery({
    queryKey: ["migration", namespace, "services", search],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/migration", {
        path: { namespace },
        query: { limit: SERVICES_SHOWN_MAX, search },
        signal,
      }),
    placeholderData: keepPreviousData,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useBridges(namespace: string) {
  return useQuery({
    queryKey: ["migration", namespace, "bridges"],
    queryFn: async ({ signal }) =>
      (await get("namespaces/{namespace}/bridges", { path: { namespace }, signal })).bridges,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

const BRIDGE = "namespaces/{namespace}/bridges/{bridge}";

export function useFailoverCheck(namespace: string, bridge: string) {
  return useQuery({
    queryKey: ["migration", namespace, "failover", bridge],
    queryFn: ({ signal }) => get(`${BRIDGE}/failover`, { path: { namespace, bridge }, signal }),
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useSuperseded(namespace: string) {
  return useQuery({
    queryKey: ["migration", namespace, "superseded"],
    queryFn: async ({ signal }) =>
      (await get("namespaces/{namespace}/region/superseded", { path: { namespace }, signal }))
        .superseded,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Runs a write and then reloads the page's data. */
function useBridgeWrite<V>(namespace: string, write: (value: V) => Promise<unknown>) {
  const client = useQueryClient();
  return useMutation({
    mutationFn: write,
    onSettled: () => client.invalidateQueries({ queryKey: ["migration", namespace] }),
  });
}

export function useCreateBridge(namespace: string) {
  return useBridgeWrite(namespace, ({ name, body }: { name: string; body: BridgeBody }) =>
    call("PUT", BRIDGE, { path: { namespace, bridge: name }, body }),
  );
}

export function useDeleteBridge(namespace: string, { name, revision }: Bridge) {
  return useBridgeWrite(namespace, (force: boolean) =>
    call("DELETE", BRIDGE, {
      path: { namespace, bridge: name },
      query: { force },
      ifRevision: revision,
    }),
  );
}
