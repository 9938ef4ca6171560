import { useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../../api/http";
import { useMe } from "../../api/me";
import { AUTHOR, useStored } from "../../ui/stored";
import { getRequest, requestsKey } from "../../ui/changeRequests";

export type Request = Schemas["RequestSummary"];

/** Only the newest requests are listed. */
const REQUESTS_MAX = 500;

/** The error code for a frozen namespace. */
export const FROZEN = "frozen";

/** The end of a freeze produces no event, so a request that it blocks is polled. */
const FROZEN_POLL_MILLIS = 15_000;

/** The server adds this prefix to the author name that an unauthenticated user supplies. */
const UNVERIFIED = "said:";

/** The change requests of a namespace, newest first. */
export function useRequests(namespace: string, open: boolean) {
  return useQuery({
    queryKey: [...requestsKey(namespace), { open }],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/change-requests", {
        path: { namespace },
        signal,
        query: { limit: REQUESTS_MAX, open: open || undefined },
      }),
    meta: { watches: [`/muster/change-requests/${namespace}`] },
  });
}

/** A change request with its diffs against the current items. */
export function useRequest(namespace: string, number: string) {
  return useQuery({
    queryKey: [...requestsKey(namespace), number],
    queryFn: ({ signal }) => getRequest(namespace, number, signal),
    refetchInterval: ({ state }) =>
      state.status !== "error" && state.data?.blocked === FROZEN && FROZEN_POLL_MILLIS,
    meta: {
      watches: [
        ...["change-requests", "schemas", "namespaces", "rollouts"].map(
          (each) => `/muster/${each}/${namespace}`,
        ),
        `/config/${namespace}`,
      ],
    },
  });
}

/** The name that the server records for the user's reviews; undefined if there is none yet. */
export function useReviewerName(): string | undefined {
  const me = useMe().data;
  const author = useStored(AUTHOR);
  if (me?.kind !== "anyone") return me?.name;
  return author === "" ? undefined : UNVERIFIED + author;
}

/** Formats a reviewer's name, marking one that the server did not authenticate. */
export function displayName(name: string): string {
  return name.startsWith(UNVERIFIED) ? `${name.slice(UNVERIFIED.length)} (unverified)` : name;
}
