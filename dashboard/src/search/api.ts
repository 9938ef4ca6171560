import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../api/http";

export type Results = Schemas["SearchPage"];

const RESULTS_MAX = 100;

/** A page ends at a scan limit even if it has no results, so one step reads several pages. */
const PAGES_MAX = 10;

/** Searches all readable namespaces, or one. Each step continues where the last one stopped. */
export function useSearch(q: string, namespace: string) {
  return useInfiniteQuery({
    queryKey: ["search", q, namespace],
    enabled: q !== "",
    initialPageParam: undefined as string | undefined,
    queryFn: async ({ pageParam, signal }) => {
      const results: Results = { items: [], instances: [], next: pageParam };
      for (let pages = 0; pages < PAGES_MAX; pages++) {
        const limit = RESULTS_MAX - results.items.length - results.instances.length;
        if (limit === 0) break;
        const query = { q, namespace, limit, cursor: results.next };
        const page = await get("search", { signal, query });
        results.items.push(...page.items);
        results.instances.push(...page.instances);
        results.next = page.next;
        if (page.next === undefined) break;
      }
      return results;
    },
    getNextPageParam: ({ next }) => next,
    placeholderData: keepPreviousData,
    // A search is too expensive to repeat on every change, so it is a snapshot and is not cached.
    gcTime: 0,
    // A node runs only a few searches at once.
    retry: (failures, { status }) => status === 429 && failures < 3,
  });
}
