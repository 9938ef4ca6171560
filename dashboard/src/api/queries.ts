import { notifyManager, QueryCache, QueryClient, type Query } from "@tanstack/react-query";
import { ApiProblem } from "./http";
import type { LiveStream, TreeEvent } from "./live";
import { ME } from "./me";

declare module "@tanstack/react-query" {
  interface Register {
    defaultError: ApiProblem;
    queryMeta: {
      /**
       * The tree paths that the response depends on. The query is refetched when one of them or a
       * descendant changes, or an ancestor is created or deleted; "" matches everything. Data
       * outside the tree needs a `refetchInterval` instead: see {@link every}.
       */
      readonly watches?: readonly string[];
    };
  }
}

/** The minimum interval between refetches caused by events. */
const PAUSE_MILLIS = 1_000;

export function createQueryClient(): QueryClient {
  // Notifies at once, so that a button is disabled before it can be clicked twice.
  notifyManager.setScheduler(queueMicrotask);
  const client = new QueryClient({
    queryCache: new QueryCache({
      // The credentials have expired. Refetching the current user shows the sign-in page.
      onError: (problem, { queryKey }) => {
        if (problem.status === 401 && queryKey[0] !== ME) {
          void client.invalidateQueries({ queryKey: [ME] });
        }
      },
    }),
    defaultOptions: {
      queries: {
        // The server may be reachable even when the browser reports being offline.
        networkMode: "always",
        // The watch stream invalidates queries, so they can stay fresh for long.
        staleTime: 30_000,
        refetchOnWindowFocus: false,
        retry: (failures, problem) => isPassing(problem) && failures < 3,
        retryDelay: (failures) => Math.min(500 * 2 ** failures, 5_000),
      },
      // An offline write fails at once instead of being silently queued.
      mutations: { retry: false, networkMode: "always" },
    },
  });
  return client;
}

interface Asked {
  readonly state: { readonly error: ApiProblem | null };
}

/** Checks whether the query got a 403. It is not repeated, because each denial is audited. */
function isRefused({ state }: Asked): boolean {
  return state.error?.status === 403;
}

/** Returns a `refetchInterval` that polls until the server denies access. */
export function every(millis: number): (query: Asked) => number | false {
  return (query) => !isRefused(query) && millis;
}

function isPassing(problem: ApiProblem): boolean {
  return problem.status === 0 || problem.status === 503;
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
export function concerns(events: readonly TreeEvent[], query: Pick<Query, "meta">): boolean {
  const watches = query.meta?.watches ?? [];
  return watches.some((watched) => events.some((event) => touches(event, watched)));
}

/**
 * Refetches queries when the paths that they watch change. Returns the function that stops this.
 */
export function keepLive(client: QueryClient, stream: LiveStream): () => void {
  let waiting: TreeEvent[] = [];
  /** The hashes of queries that were being fetched when an event affected them. */
  let late = new Set<string>();
  let pause: ReturnType<typeof setTimeout> | undefined;

  const flush = () => {
    const events = waiting;
    const again = late;
    waiting = [];
    late = new Set();
    if (events.length === 0 && again.size === 0) {
      pause = undefined;
      return;
    }
    pause = setTimeout(flush, PAUSE_MILLIS);
    void client.invalidateQueries({
      predicate: (query) => {
        if (!again.has(query.queryHash) && !concerns(events, query)) return false;
        if (isRefused(query)) return false;
        // Restarting the fetch on every event would keep a multi-page query from ever completing.
        if (query.state.fetchStatus === "fetching") late.add(query.queryHash);
        return query.state.fetchStatus !== "fetching";
      },
    });
  };

  const unsubscribe = stream.subscribe({
    changes(events) {
      waiting.push(...events);
      if (pause === undefined) flush();
    },
    reset: () => void client.invalidateQueries(),
    liveness(liveness) {
      // Queries may have failed while the server was unreachable.
      if (liveness.live) {
        void client.invalidateQueries({ predicate: (query) => query.state.status === "error" });
      }
    },
  });
  return () => {
    clearTimeout(pause);
    unsubscribe();
  };
}
