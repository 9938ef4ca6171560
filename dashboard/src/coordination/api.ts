import { useQuery } from "@tanstack/react-query";
import { call, get, getAll, type Schemas } from "../api/http";
import { useCan } from "../api/permissions";
import type { NamedRow } from "./columns";
import { listCounters } from "./counters";
import { namespaceResource, treePathOf, resourceOf, type PrimitiveKind } from "./kinds";

/** The maximum number of primitives listed per kind. */
export const LISTED_MAX = 5_000;

/** Lists the primitives of one kind in a namespace. */
export function useListing(namespace: string, kind: PrimitiveKind) {
  return useQuery({
    queryKey: ["coordination", namespace, kind],
    queryFn: async ({ signal }) => {
      const entries = kind === "double-barriers" ? "doubleBarriers" : kind;
      const path = `${namespaceResource(namespace)}/${kind}`;
      const options = { signal, max: LISTED_MAX };
      return kind === "counters"
        ? listCounters(path, options)
        : getAll<NamedRow>(path, entries, options);
    },
    meta: { watches: [treePathOf(namespace, kind)] },
  });
}

export function usePrimitive<T>(
  namespace: string,
  kind: PrimitiveKind,
  name: string,
  limit?: number,
) {
  return useQuery({
    queryKey: ["coordination", namespace, kind, name],
    queryFn: ({ signal }) =>
      get<T>(resourceOf(namespace, kind, name), { signal, query: { limit } }),
    meta: { watches: [`${treePathOf(namespace, kind)}/${name}`] },
  });
}

const AUDITED_MAX = 1_000;

/** Finds a primitive's forced releases among the newest audit events. */
export function useForcedReleases(namespace: string, kind: PrimitiveKind, name: string) {
  return useQuery({
    queryKey: ["coordination", "audit"],
    enabled: useCan("admin", "/audit"),
    queryFn: async ({ signal }) =>
      (
        await get<Schemas["AuditEventPage"]>("audit/acts", {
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
  path: string,
  kind: PrimitiveKind,
  claim: { readonly session: string; readonly token?: number },
  author: string,
  message: string,
): Promise<unknown> {
  const claims = kind === "elections" ? "candidates" : "claims";
  return call("DELETE", `${path}/${claims}/${claim.session}`, {
    // The fencing token keeps this from releasing a newer claim of the same session.
    query: { force: true, author, message, token: claim.token },
  });
}
