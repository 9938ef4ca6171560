import { useInfiniteQuery, useQuery } from "@tanstack/react-query";
import type { ChangePage, ConfigChange } from "../api/changes";
import { encodePath, get, type Schemas } from "../api/http";
import { pathIn, useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { every } from "../api/queries";
import type { More, Story } from "./stories";

const PAGE = 100;

/** The namespaces whose changes the user may list, or undefined if there is no restriction. */
export function useReadableNamespaces(): readonly string[] | undefined {
  const { can } = usePermissions();
  const { data = [] } = useNamespaces();
  if (can("read", "/namespaces")) return undefined;
  return data.map(({ name }) => name).filter((name) => can("read", resourceIn(name, "configs")));
}

export interface ChangeFilter {
  readonly namespace: string;
  readonly author: string;
  readonly search: string;
}

/** Changes of configuration over all namespaces, the newest first. */
export function useChanges(filter: ChangeFilter) {
  return useInfiniteQuery({
    queryKey: ["events", "changes", filter],
    queryFn: ({ signal, pageParam }) =>
      get<ChangePage>("changes", {
        query: { ...filter, limit: PAGE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    meta: { watches: [filter.namespace === "" ? "/history" : `/history/${filter.namespace}`] },
  });
}

/** What was done by force, and who was given access, the newest first. */
export function useActs() {
  return useInfiniteQuery({
    queryKey: ["events", "acts"],
    queryFn: ({ signal, pageParam }) =>
      get<Schemas["AuditEventPage"]>("audit/acts", {
        query: { limit: PAGE, cursor: pageParam },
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
  /** By what somebody proved to be who they are. */
  readonly kind: string;
}

const AUDIT_REFRESH_MILLIS = 10_000;

/**
 * Who did what, the newest first. The trail is no part of the tree: it is asked for anew, but not by
 * those who read on in it, for all their pages would be read again.
 */
export function useAudit(filter: AuditFilter) {
  return useInfiniteQuery({
    queryKey: ["events", "audit", filter],
    queryFn: ({ signal, pageParam }) =>
      get<Schemas["AuditPage"]>("audit", {
        query: { ...filter, limit: PAGE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    refetchInterval: (query) =>
      (query.state.data?.pages.length ?? 0) > 1 ? false : every(AUDIT_REFRESH_MILLIS)(query),
  });
}

/** Longer than the server waits for a node that reads all it has. */
const CHECK_PATIENCE_MILLIS = 70_000;

/** Whether the trail is as it was written, once somebody asks. */
export function useAuditCheck() {
  return useQuery({
    queryKey: ["events", "audit-check"],
    queryFn: ({ signal }) =>
      get<Schemas["CheckedJournals"]>("audit/check", {
        signal,
        patienceMillis: CHECK_PATIENCE_MILLIS,
      }),
    enabled: false,
    retry: false,
    gcTime: 0,
  });
}

/** What a release changed; releases never do. */
export function useDiff({ namespace, name, release }: ConfigChange) {
  return useQuery({
    queryKey: ["events", "diff", namespace, name, release],
    queryFn: ({ signal }) =>
      get<Schemas["Diff"]>(pathIn(namespace, `diff/${encodePath(name)}`), {
        query: { from: release - 1, to: release },
        signal,
      }),
    staleTime: Infinity,
  });
}

/** What the history keeps of a release beside its content. */
export function useRelease(story: Story, enabled: boolean) {
  const more = story.more?.of === "release" ? story.more : undefined;
  return useQuery({
    queryKey: ["events", "release", story.namespace, more?.item, more?.release],
    enabled: enabled && more !== undefined,
    queryFn: async ({ signal }) => {
      const { item, release } = more as Extract<More, { of: "release" }>;
      const page = await get<Schemas["ReleasePage"]>(
        pathIn(story.namespace, `history/${encodePath(item)}`),
        { query: { limit: 1, before: release + 1 }, signal },
      );
      return page.releases.find((each) => each.release === release) ?? null;
    },
    staleTime: Infinity,
    retry: false,
  });
}

/** The instance as the change left it; null if it has changed again since. */
export function useInstance(story: Story, enabled: boolean) {
  const more = story.more?.of === "instance" ? story.more : undefined;
  return useQuery({
    queryKey: ["events", "instance", story.namespace, more?.service, more?.id, story.revision],
    enabled: enabled && more !== undefined,
    queryFn: async ({ signal }) => {
      const { service, id } = more as Extract<More, { of: "instance" }>;
      const at = [story.namespace, "services", service, "instances", id];
      const instance = await get<Schemas["InstanceDetail"]>(
        `namespaces/${at.map(encodeURIComponent).join("/")}`,
        { signal },
      );
      return instance.revision === story.revision ? instance : null;
    },
    staleTime: Infinity,
    retry: false,
  });
}
