import { useQuery } from "@tanstack/react-query";
import { call, get, getAll } from "../api/http";
import { useCan } from "../api/permissions";
import type { NamedRow } from "./columns";
import { listCounters } from "./counters";
import { treePathOf, type PrimitiveId, type PrimitiveKind } from "./kinds";
import type { SyncKind } from "./sync";

/** The maximum number of primitives listed per kind. */
export const LISTED_MAX = 5_000;

/** Lists the primitives of one kind in a namespace. */
export function useListing(namespace: string, kind: PrimitiveKind) {
  return useQuery({
    queryKey: ["coordination", namespace, kind],
    queryFn: async ({ signal }): Promise<{ entries: readonly NamedRow[]; complete: boolean }> => {
      if (kind === "counters") return listCounters(namespace, { signal, max: LISTED_MAX });
      const field = kind === "double-barriers" ? "doubleBarriers" : kind;
      const options = { path: { namespace }, signal, max: LISTED_MAX };
      return getAll(`namespaces/{namespace}/${kind}`, field, options);
    },
    meta: { watches: [treePathOf(namespace, kind)] },
  });
}

/** Reads a primitive with the given function, and again whenever it changes. */
export function usePrimitive<T>(
  { namespace, name }: PrimitiveId,
  kind: PrimitiveKind,
  read: (signal: AbortSignal) => Promise<T>,
) {
  return useQuery({
    queryKey: ["coordination", namespace, kind, name],
    queryFn: ({ signal }) => read(signal),
    meta: { watches: [`${treePathOf(namespace, kind)}/${name}`] },
  });
}

export const SYNC_ROUTES = {
  locks: "namespaces/{namespace}/locks/{lock}",
  elections: "namespaces/{namespace}/elections/{election}",
  semaphores: "namespaces/{namespace}/semaphores/{semaphore}",
} as const;

const CLAIM_ROUTES = {
  locks: "namespaces/{namespace}/locks/{locks}/claims/{session}",
  elections: "namespaces/{namespace}/elections/{election}/candidates/{session}",
  semaphores: "namespaces/{namespace}/semaphores/{semaphore}/claims/{session}",
} as const;

/** Returns path parameters that fit all of these routes, which each have their own word for the name. */
export function syncPath({ namespace, name }: PrimitiveId) {
  return { namespace, lock: name, locks: name, election: name, semaphore: name };
}

const AUDITED_MAX = 1_000;

/** Finds a primitive's forced releases among the newest audit events. */
export function useForcedReleases(namespace: string, kind: PrimitiveKind, name: string) {
  return useQuery({
    queryKey: ["coordination", "audit"],
    enabled: useCan("admin", "/audit"),
    queryFn: async ({ signal }) =>
      (
        await get("audit/acts", {
          signal,
          query: { limit: AUDITED_MAX },
        })
      ).records,
    select: (records) =>
      records.filter(({ subject }) => subject === `namespaces/${namespace}/${kind}/${name}`),
    meta: { watches: ["/muster/audit/records"] },
  });
}

/** Releases a session's claim, or removes it from the queue, without the session's secret. */
export function forceRelease(
  primitive: PrimitiveId,
  kind: SyncKind,
  claim: { readonly session: string; readonly token?: number },
  author: string,
  message: string,
): Promise<unknown> {
  return call("DELETE", CLAIM_ROUTES[kind], {
    path: { ...syncPath(primitive), session: claim.session },
    // The token keeps this from releasing a newer hold of the session. A waiter's is 0.
    query: { force: true, author, message, token: claim.token ?? 0 },
  });
}
