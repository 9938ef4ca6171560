import { notifyManager, QueryCache, QueryClient, type Query } from "@tanstack/react-query";
import { ApiProblem, isCutOff } from "./http";
import type { Listener, LiveStream, TreeEvent } from "./live";
import { hasNoGrants, ME } from "./me";

declare module "@tanstack/react-query" {
  interface Register {
    defaultError: ApiProblem;
    queryMeta: {
      /**
       * The tree paths that the response depends on. The query is refetched when one of them or a
       * descendant changes, or an ancestor is created or deleted; "" matches everything. Data
       * outside the tree needs a `refetchInterval` instead: see {@link pollEvery}.
       */
      readonly watches?: readonly string[];
    };
  }
}

/** The minimum interval between refetches caused by events. */
const THROTTLE_MILLIS = 1_000;

function isSignedOut(client: QueryClient): boolean {
  return client.getQueryState([ME])?.error?.status === 401;
}

export function createQueryClient(): QueryClient {
  // Notifies at once, so that a button is disabled before it can be clicked twice.
  notifyManager.setScheduler(queueMicrotask);
  const client = new QueryClient({
    queryCache: new QueryCache({
      // The credentials have expired. Refetching the current user shows the sign-in page.
      // Once that is shown, another refetch would unmount it and lose what the user has typed.
      onError: (problem, { queryKey }) => {
        if (problem.status === 401 && queryKey[0] !== ME && !isSignedOut(client)) {
          void client.invalidateQueries({ queryKey: [ME] });
        }
      },
    }),
    defaultOptions: {
      queries: {
        // Sends requests even when the browser reports being offline: the server may be reachable.
        networkMode: "always",
        // The watch stream invalidates queries, so they can stay fresh for long.
        staleTime: 30_000,
        refetchOnWindowFocus: false,
        retry: (failures, problem) => isTransient(problem) && failures < 3,
        retryDelay: (failures) => Math.min(500 * 2 ** failures, 5_000),
      },
      // An offline write fails at once instead of being silently queued.
      mutations: { retry: false, networkMode: "always" },
    },
  });
  return client;
}

interface QueryWithError {
  readonly state: { readonly error: ApiProblem | null };
}

/** Checks whether the query got a 403. It is not repeated, because each denial is audited. */
function isForbidden({ state }: QueryWithError): boolean {
  return state.error?.status === 403;
}

/** Returns a `refetchInterval` that polls until the server denies access. */
export function pollEvery(millis: number): (query: QueryWithError) => number | false {
  return (query) => !isForbidden(query) && millis;
}

/** A lost quorum outlasts the retries. {@link refetchOnChanges} repeats the query when it returns. */
function isTransient(problem: ApiProblem): boolean {
  // The dry run of a dialog's previous options may still be running.
  if (problem.code === "too-many-transfers") return true;
  return problem.status === 0 || (problem.status === 503 && !isCutOff());
}

function touches(event: TreeEvent, watched: string): boolean {
  return (
    event.path === watched ||
    event.path.startsWith(`${watched}/`) ||
    // An ancestor was created or deleted, or its attributes changed.
    (event.kind !== "changed" && watched.startsWith(`${event.path}/`))
  );
}

/** Checks whether any of the events affects a path that the query watches. */
export function affectsQuery(events: readonly TreeEvent[], query: Pick<Query, "meta">): boolean {
  const watches = query.meta?.watches ?? [];
  return watches.some((watched) => events.some((event) => touches(event, watched)));
}

/**
 * Refetches queries when the paths that they watch change. Returns the function that stops this.
 * It leaves the stream while the user is signed out, because each denied reconnection is audited.
 */
export function refetchOnChanges(client: QueryClient, stream: LiveStream): () => void {
  let pending: TreeEvent[] = [];
  /** The hashes of queries that were being fetched when an event affected them. */
  let deferred = new Set<string>();
  let throttleTimer: ReturnType<typeof setTimeout> | undefined;

  const flush = () => {
    const events = pending;
    const due = deferred;
    pending = [];
    deferred = new Set();
    if (events.length === 0 && due.size === 0) {
      throttleTimer = undefined;
      return;
    }
    throttleTimer = setTimeout(flush, THROTTLE_MILLIS);
    void client.invalidateQueries({
      predicate: (query) => {
        if (!due.has(query.queryHash) && !affectsQuery(events, query)) return false;
        if (isForbidden(query)) return false;
        // Restarting the fetch on every event would keep a multi-page query from ever completing.
        if (query.state.fetchStatus === "fetching") deferred.add(query.queryHash);
        return query.state.fetchStatus !== "fetching";
      },
    });
  };

  const listener: Listener = {
    changes(events) {
      pending.push(...events);
      if (throttleTimer === undefined) flush();
    },
    reset: () => void client.invalidateQueries(),
    liveness(liveness) {
      // Queries may have failed while the server was unreachable.
      if (liveness.live) {
        void client.invalidateQueries({ predicate: (query) => query.state.status === "error" });
      }
    },
  };
  let unsubscribe: (() => void) | undefined;
  const followSession = () => {
    stream.permit(!hasNoGrants(client.getQueryData([ME])));
    if (isSignedOut(client)) {
      unsubscribe?.();
      unsubscribe = undefined;
    } else {
      unsubscribe ??= stream.subscribe(listener);
    }
  };
  followSession();
  const stopFollowing = client.getQueryCache().subscribe(followSession);
  return () => {
    clearTimeout(throttleTimer);
    stopFollowing();
    unsubscribe?.();
  };
}
