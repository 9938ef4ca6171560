import { useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "./http";
import { pollEvery } from "./queries";

export type InboxEntry = Schemas["InboxEntry"];

/** A user who can read only some folders of a namespace receives no events for its requests. */
const POLL_MILLIS = 15_000;

/**
 * The open change requests that the user made or can act on, in all namespaces.
 *
 * @param author the user's name if the node has no authentication
 */
export function useInbox(author: string) {
  return useQuery({
    queryKey: ["inbox", author],
    queryFn: ({ signal }) => get("inbox", { signal, query: { author } }),
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: { watches: ["/muster/change-requests", "/muster/namespaces"] },
  });
}
