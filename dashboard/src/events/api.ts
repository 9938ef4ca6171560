import { useInfiniteQuery, useQuery } from "@tanstack/react-query";
import type { ConfigChange } from "../api/changes";
import { get } from "../api/http";
import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { pollEvery } from "../api/queries";
import type { EntryDetail, TailEntry } from "./entries";

const PAGE_SIZE = 100;

/** The namespaces whose changes the user may list, or undefined if there is no restriction. */
export function useReadableNamespaces(): readonly string[] | undefined {
  const { can, canWithin } = usePermissions();
  const { data = [] } = useNamespaces();
  if (can("read", "/namespaces")) return undefined;
  return data
    .map(({ name }) => name)
    .filter((name) => canWithin("read", resourceIn(name, "configs")));
}

export interface ChangeFilter {
  readonly namespace: string;
  readonly author: string;
  readonly search: string;
}

/** Lists configuration changes, newest first. */
export function useChanges(filter: ChangeFilter) {
  return useInfiniteQuery({
    queryKey: ["events", "changes", filter],
    queryFn: ({ signal, pageParam }) =>
      get("changes", {
        query: { ...filter, limit: PAGE_SIZE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    meta: { watches: [filter.namespace === "" ? "/history" : `/history/${filter.namespace}`] },
  });
}

/** Lists forced releases and access changes, newest first. */
export function useAdminActions() {
  return useInfiniteQuery({
    queryKey: ["events", "acts"],
    queryFn: ({ signal, pageParam }) =>
      get("audit/acts", {
        query: { limit: PAGE_SIZE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    meta: { watches: ["/muster/audit/records"] },
  });
}

export interface AuditFilter {
  readonly who: string;
  readonly action: string;
  readonly subject: string;
  readonly outcome: string;
  /** The authentication method. */
  readonly kind: string;
  /** The first and the last day in the user's time zone, such as `2027-01-31`. */
  readonly since: string;
  readonly until: string;
}

/** Returns a local time of a day as a timestamp. The server reports a malformed day. */
function timestamp(day: string, time: string): string {
  const date = new Date(`${day}T${time}`);
  return Number.isNaN(date.getTime()) ? day : date.toISOString();
}

const AUDIT_REFRESH_MILLIS = 10_000;

/**
 * Lists audit records, newest first. The log is not in the tree, so it is polled. Polling stops
 * once older pages are loaded, because each poll would refetch them all.
 */
export function useAudit(filter: AuditFilter) {
  return useInfiniteQuery({
    queryKey: ["events", "audit", filter],
    queryFn: ({ signal, pageParam }) =>
      get("audit", {
        query: { limit: PAGE_SIZE, cursor: pageParam },
        userQuery: {
          ...filter,
          since: timestamp(filter.since, "00:00:00.000"),
          until: timestamp(filter.until, "23:59:59.999"),
        },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    refetchInterval: (query) =>
      (query.state.data?.pages.length ?? 0) > 1 ? false : pollEvery(AUDIT_REFRESH_MILLIS)(query),
  });
}

/** Longer than the server waits for a node to read its whole log. */
const CHECK_TIMEOUT_MILLIS = 70_000;

/** Verifies the audit log. It runs only on `refetch`. */
export function useAuditCheck() {
  return useQuery({
    queryKey: ["events", "audit-check"],
    queryFn: ({ signal }) =>
      get("audit/check", {
        signal,
        timeoutMillis: CHECK_TIMEOUT_MILLIS,
      }),
    enabled: false,
    retry: false,
    gcTime: 0,
  });
}

/** Fetches a release's diff. Releases are immutable, so it never goes stale. */
export function useDiff({ namespace, name, release }: ConfigChange) {
  return useQuery({
    queryKey: ["events", "diff", namespace, name, release],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/diff/{item}", {
        path: { namespace, item: name },
        query: { to: release },
        signal,
      }),
    staleTime: Infinity,
  });
}

/** Fetches the metadata of the release that an entry describes. */
export function useRelease(entry: TailEntry, enabled: boolean) {
  const detail = entry.detail?.kind === "release" ? entry.detail : undefined;
  return useQuery({
    queryKey: ["events", "release", entry.namespace, detail?.item, detail?.release],
    enabled: enabled && detail !== undefined,
    queryFn: async ({ signal }) => {
      const { item, release } = detail as Extract<EntryDetail, { kind: "release" }>;
      const page = await get("namespaces/{namespace}/history/{item}", {
        path: { namespace: entry.namespace, item },
        query: { limit: 1, before: release + 1 },
        signal,
      });
      return page.releases.find((each) => each.release === release) ?? null;
    },
    staleTime: Infinity,
    retry: false,
  });
}

/** Fetches the instance that an entry describes, or null if it has changed again since. */
export function useInstance(entry: TailEntry, enabled: boolean) {
  const detail = entry.detail?.kind === "instance" ? entry.detail : undefined;
  return useQuery({
    queryKey: ["events", "instance", entry.namespace, detail?.service, detail?.id, entry.revision],
    enabled: enabled && detail !== undefined,
    queryFn: async ({ signal }) => {
      const { service, id } = detail as Extract<EntryDetail, { kind: "instance" }>;
      const instance = await get("namespaces/{namespace}/services/{service}/instances/{id}", {
        path: { namespace: entry.namespace, service, id },
        signal,
      });
      return instance.revision === entry.revision ? instance : null;
    },
    staleTime: Infinity,
    retry: false,
  });
}
