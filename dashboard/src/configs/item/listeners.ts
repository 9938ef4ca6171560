import { useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../../api/http";
import { pollEvery } from "../../api/queries";
import { itemPath, type ItemId } from "../../api/items";

export type Listener = Schemas["Listener"];
export type Listeners = Schemas["ListenerList"];

const LIST_POLL_MILLIS = 3_000;
const COUNT_POLL_MILLIS = 10_000;
const LISTENERS_MAX = 1000;

/** Polls the number of an item's listeners, or the full list. */
export function useListeners(id: ItemId, mode: "count" | "all") {
  const [limit, pollMillis] =
    mode === "all" ? [LISTENERS_MAX, LIST_POLL_MILLIS] : [1, COUNT_POLL_MILLIS];
  return useQuery({
    queryKey: ["configs", "listeners", id.namespace, id.name, limit],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/listeners/{item}", {
        path: itemPath(id),
        signal,
        query: { limit },
      }),
    refetchInterval: pollEvery(pollMillis),
    staleTime: 0,
  });
}
