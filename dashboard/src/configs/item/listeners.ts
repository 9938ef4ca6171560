import { useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../../api/http";
import { every } from "../../api/queries";
import { pathOf, type ItemId } from "./api";

export type Listener = Schemas["Listener"];
export type Listeners = Schemas["ListenerList"];

const WATCHED_MILLIS = 3_000;
const COUNTED_MILLIS = 10_000;
const LISTENERS_MAX = 1000;

/** Polls the number of an item's listeners, or the full list. */
export function useListeners(id: ItemId, wanted: "count" | "all") {
  const [limit, pause] = wanted === "all" ? [LISTENERS_MAX, WATCHED_MILLIS] : [1, COUNTED_MILLIS];
  return useQuery({
    queryKey: ["configs", "listeners", id.namespace, id.name, limit],
    queryFn: ({ signal }) => get<Listeners>(pathOf("listeners", id), { signal, query: { limit } }),
    refetchInterval: every(pause),
    staleTime: 0,
  });
}
