import { useQuery } from "@tanstack/react-query";
import { get, getAll, type Schemas } from "../api/http";
import { pathIn } from "../api/namespaces";
import { every } from "../api/queries";
import { prefixOf } from "./names";

export type Line = Schemas["WatchedItem"];

export interface Listening {
  /** The listeners of single items, by name. */
  readonly items: ReadonlyMap<string, Line>;
  /** The listeners of whole prefixes. They are not included in `items`. */
  readonly prefixes: ReadonlyMap<string, Line>;
  /** Whether the listing is complete, so that a missing entry means no listeners. */
  readonly complete: boolean;
}

const POLLED_MILLIS = 10_000;
const LINES_MAX = 5_000;

/** Returns the prefixes of a folder's ancestors: "" and `a/` for `a/b/`. */
export function prefixesAbove(prefix: string): readonly string[] {
  const names = prefix.split("/").slice(0, -1);
  return names.map((_, depth) => prefixOf(names.slice(0, depth).join("/")));
}

/** Counts the listeners that watch an item through a prefix. */
export function countByPrefix({ prefixes }: Listening, name: string): number {
  let count = 0;
  for (const [prefix, { listeners }] of prefixes) if (name.startsWith(prefix)) count += listeners;
  return count;
}

/** Polls the listener counts under a prefix. Returns undefined while they load. */
export function useListening(namespace: string, prefix: string): Listening | undefined {
  return useQuery({
    queryKey: ["configs", "listening", namespace, prefix],
    queryFn: async ({ signal }): Promise<Listening> => {
      const path = pathIn(namespace, "listeners");
      const [found, ...above] = await Promise.all([
        getAll<Line>(path, "items", { query: { prefix }, signal, max: LINES_MAX }),
        // Entries are sorted by name, so a prefix's own entry comes first.
        ...prefixesAbove(prefix).map(async (each) => {
          const query = { prefix: each, limit: 1 };
          const { items } = await get<Schemas["WatchedItemPage"]>(path, { query, signal });
          return items.filter(({ name }) => name === each);
        }),
      ]);
      const lines = [...above.flat(), ...found.entries];
      const mapOf = (some: readonly Line[]) => new Map(some.map((line) => [line.name, line]));
      return {
        items: mapOf(lines.filter((line) => !line.prefix)),
        prefixes: mapOf(lines.filter((line) => line.prefix)),
        complete: found.complete,
      };
    },
    refetchInterval: every(POLLED_MILLIS),
    staleTime: 0,
  }).data;
}
