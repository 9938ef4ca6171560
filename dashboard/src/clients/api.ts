import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";

export type Client = Schemas["ClientStatus"];
/** A client's watch on an item, a prefix or a service. */
export type ClientWatch = Schemas["ClientSubscription"];

const POLL_MILLIS = 3_000;
const SHOWN_MAX = 200;

/** Polls the watching clients of all nodes, most outdated first. */
export function useClients(search: string, behind: boolean) {
  return useQuery({
    queryKey: ["clients", search, behind],
    queryFn: ({ signal }) =>
      get("clients", {
        query: { limit: SHOWN_MAX, search, behind: behind || undefined },
        signal,
      }),
    placeholderData: keepPreviousData,
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}
