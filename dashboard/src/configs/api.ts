import {
  keepPreviousData,
  queryOptions,
  useInfiniteQuery,
  useQuery,
  useQueryClient,
} from "@tanstack/react-query";
import { useEffect, useMemo } from "react";
import { call, get, getAll, type Schemas } from "../api/http";
import { useLiveStream } from "../ui/live";
import { AUTHOR } from "../ui/stored";
import { withItem, type ItemPages } from "./pages";
import { showWarnings } from "../ui/warnings";

export type { Item } from "./pages";
export type Release = Schemas["ReleaseSummary"];
export type DeletedItem = Schemas["HistorySummary"];

const PAGE_SIZE = 1_000;
/** If more items than this change at once, the whole list is refetched instead of each item. */
const LOOKUPS_MAX = 20;
/** The minimum interval between such full refetches. */
const FULL_REFETCH_MILLIS = 5_000;
const FETCH_WAIT_MILLIS = 300;

export interface Filter {
  readonly prefix: string;
  readonly search: string;
  readonly searchContent: string;
  readonly label: string;
}

/**
 * Lists the matching items page by page. Changes are patched into the loaded pages, because
 * refetching tens of thousands of items would be too slow.
 */
export function useItems(namespace: string, filter: Filter) {
  const { prefix, search, searchContent, label } = filter;
  const queryKey = useMemo(
    () => ["configs", "items", namespace, { prefix, search, searchContent, label }],
    [namespace, prefix, search, searchContent, label],
  );
  useChangedItems(namespace, { prefix, search, searchContent, label }, queryKey);
  return useInfiniteQuery({
    queryKey,
    queryFn: ({ pageParam, signal }) =>
      get("namespaces/{namespace}/configs", {
        path: { namespace },
        query: { ...filter, limit: PAGE_SIZE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
  });
}

function useChangedItems(namespace: string, filter: Filter, queryKey: readonly unknown[]): void {
  const stream = useLiveStream();
  const client = useQueryClient();
  const { prefix, search, searchContent, label } = filter;
  useEffect(() => {
    const root = `/config/${namespace}/`;

    const lookUp = async (name: string) => {
      const page = await get("namespaces/{namespace}/configs", {
        path: { namespace },
        query: { prefix: name, search, searchContent, label, limit: 1 },
      });
      const item = page.items.find((each) => each.name === name);
      client.setQueryData<ItemPages>(queryKey, (pages) => pages && withItem(pages, name, item));
    };

    const pending = new Set<string>();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const refetchAll = () => void client.invalidateQueries({ queryKey, exact: true });
    const flush = () => {
      timer = undefined;
      if (pending.size === 0) return;
      // A fetch in flight would overwrite the patched pages.
      if (client.isFetching({ queryKey, exact: true }) > 0) {
        timer = setTimeout(flush, FETCH_WAIT_MILLIS);
        return;
      }
      const names = [...pending];
      pending.clear();
      if (names.length > LOOKUPS_MAX) {
        refetchAll();
        timer = setTimeout(flush, FULL_REFETCH_MILLIS);
      } else {
        Promise.all(names.map(lookUp)).catch(refetchAll);
      }
    };

    const unsubscribe = stream.subscribe({
      changes(events) {
        for (const { path } of events) {
          if (path.startsWith(root + prefix)) pending.add(path.slice(root.length));
        }
        timer ??= setTimeout(flush);
      },
    });
    return () => {
      clearTimeout(timer);
      unsubscribe();
    };
  }, [stream, client, namespace, prefix, search, searchContent, label, queryKey]);
}

export type Child = Schemas["NodeSummary"];

export interface Folder {
  readonly children: readonly Child[];
  readonly complete: boolean;
}

/** Returns the query for up to `max` direct children of a folder. */
export function folderQuery(namespace: string, folder: string, max: number) {
  const path = folder === "" ? namespace : `${namespace}/${folder}`;
  return queryOptions({
    queryKey: ["configs", "folder", namespace, folder, max],
    queryFn: async ({ signal }): Promise<Folder> => {
      const found = await getAll("tree/{path}", "children", {
        path: { path: `config/${path}` },
        query: { children: true, limit: Math.min(max, 1_000) },
        signal,
        max,
      });
      return { children: found.entries, complete: found.complete };
    },
    placeholderData: keepPreviousData,
    meta: { watches: [`/config/${path}`] },
  });
}

/** Delays per-row requests, so that rows that scroll past quickly send none. */
const SETTLE_MILLIS = 120;

function waitToSettle(signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, SETTLE_MILLIS);
    signal.addEventListener("abort", () => {
      clearTimeout(timer);
      reject(new DOMException("The request was cancelled.", "AbortError"));
    });
  });
}

/** Fetches an item's latest release. The revision is in the query key, so a change refetches it. */
export function useLatestRelease(
  namespace: string,
  name: string,
  revision: number,
  enabled: boolean,
) {
  return useQuery({
    queryKey: ["configs", "newest", namespace, name, revision],
    queryFn: async ({ signal }) => {
      await waitToSettle(signal);
      const history = await get("namespaces/{namespace}/history/{item}", {
        path: { namespace, item: name },
        query: { limit: 1 },
        signal,
      });
      return history.releases[0] ?? null;
    },
    enabled: enabled,
    staleTime: Infinity,
    placeholderData: keepPreviousData,
  });
}

/** Lists the deleted items whose history is retained. */
export function useDeletedItems(namespace: string) {
  return useInfiniteQuery({
    queryKey: ["configs", "gone", namespace],
    queryFn: ({ pageParam, signal }) =>
      get("namespaces/{namespace}/history", {
        path: { namespace },
        query: { deleted: true, limit: PAGE_SIZE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    meta: { watches: [`/history/${namespace}`] },
  });
}

/**
 * Republishes the last content of a deleted item. Fails if the item exists again.
 *
 * @returns the number of the change request, if the namespace requires review
 */
export async function restore(
  namespace: string,
  item: string,
  release: number,
  allow: string | undefined,
) {
  const { data } = await call("POST", "namespaces/{namespace}/rollback/{item}", {
    path: { namespace, item },
    query: { release, review: "auto", author: AUTHOR.get(), message: "restored", allow },
    headers: { "If-Match": '"0"' },
  });
  showWarnings(data);
  return data.request;
}
