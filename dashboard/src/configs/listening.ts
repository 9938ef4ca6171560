import { useQuery } from "@tanstack/react-query";
import { get, getAll, type Schemas } from "../api/http";
import { pathIn } from "../api/namespaces";
import { every } from "../api/queries";
import { prefixOf } from "./names";

export type Line = Schemas["WatchedItem"];

export interface Listening {
  /** Who follows an item by its name. */
  readonly items: ReadonlyMap<string, Line>;
  /** Who follows all items whose names begin so; they are not counted at each item. */
  readonly prefixes: ReadonlyMap<string, Line>;
  /** Whether what has no line has no listeners. */
  readonly complete: boolean;
}

const POLLED_MILLIS = 10_000;
const LINES_MAX = 5_000;

/** The prefixes of all folders around that of `prefix`: of `a/b/` the namespace's, "", and `a/`. */
export function prefixesAbove(prefix: string): readonly string[] {
  const names = prefix.split("/").slice(0, -1);
  return names.map((_, depth) => prefixOf(names.slice(0, depth).join("/")));
}

/** How many follow an item as one of all whose names begin like its own. */
export function countByPrefix({ prefixes }: Listening, name: string): number {
  let count = 0;
  for (const [prefix, { listeners }] of prefixes) if (name.startsWith(prefix)) count += listeners;
  return count;
}

/** Who listens to the items below a prefix; nothing until that is known. */
export function useListening(namespace: string, prefix: string): Listening | undefined {
  return useQuery({
    queryKey: ["configs", "listening", namespace, prefix],
    queryFn: async ({ signal }): Promise<Listening> => {
      const path = pathIn(namespace, "listeners");
      const [found, ...above] = await Promise.all([
        getAll<Line>(path, "items", { query: { prefix }, signal, max: LINES_MAX }),
        // In the order of names, a prefix comes before all that begins with it.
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
