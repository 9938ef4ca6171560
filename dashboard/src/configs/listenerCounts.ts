import { useQuery } from "@tanstack/react-query";
import { get, getAll, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";
import { prefixOf } from "./names";

export type WatchedItem = Schemas["WatchedItem"];

export interface ListenerCounts {
  /** The listeners of single items, by name. */
  readonly items: ReadonlyMap<string, WatchedItem>;
  /** The listeners that watch every item under a prefix. They are not included in `items`. */
  readonly prefixes: ReadonlyMap<string, WatchedItem>;
  /** Whether the listing is complete, so that a missing entry means no listeners. */
  readonly complete: boolean;
}

const POLL_MILLIS = 10_000;
const ENTRIES_MAX = 5_000;

/** Returns the prefixes of a folder's ancestors: "" and `a/` for `a/b/`. */
export function prefixesAbove(prefix: string): readonly string[] {
  const names = prefix.split("/").slice(0, -1);
  return names.map((_, depth) => prefixOf(names.slice(0, depth).join("/")));
}

/** Counts the listeners that watch an item through a prefix. */
export function countByPrefix({ prefixes }: ListenerCounts, name: string): number {
  let count = 0;
  for (const [prefix, { listeners }] of prefixes) if (name.startsWith(prefix)) count += listeners;
  return count;
}

/** Polls the listener counts under a prefix. Returns undefined while they load. */
export function useListenerCounts(namespace: string, prefix: string): ListenerCounts | undefined {
  return useQuery({
    queryKey: ["configs", "listening", namespace, prefix],
    queryFn: async ({ signal }): Promise<ListenerCounts> => {
      const route = "namespaces/{namespace}/listeners";
      const path = { namespace };
      const [found, ...above] = await Promise.all([
        getAll(route, "items", { path, query: { prefix }, signal, max: ENTRIES_MAX }),
        // Entries are sorted by name, so a prefix's own entry comes first.
        ...prefixesAbove(prefix).map(async (each) => {
          const query = { prefix: each, limit: 1 };
          const { items } = await get(route, { path, query, signal });
          return items.filter(({ name }) => name === each);
        }),
      ]);
      const entries = [...above.flat(), ...found.entries];
      const mapOf = (subset: readonly WatchedItem[]) =>
        new Map(subset.map((entry) => [entry.name, entry]));
      return {
        items: mapOf(entries.filter((entry) => !entry.prefix)),
        prefixes: mapOf(entries.filter((entry) => entry.prefix)),
        complete: found.complete,
      };
    },
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  }).data;
}
