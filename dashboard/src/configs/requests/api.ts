import { useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "../../api/http";
import { useMe } from "../../api/me";
import { resourceIn, useCan } from "../../api/permissions";
import { pollEvery } from "../../api/queries";
import { AUTHOR, useStored } from "../../ui/stored";
import { getRequest, requestsKey } from "../../ui/changeRequests";
import { rolloutsKey } from "../../api/rollouts";

export type Request = Schemas["RequestSummary"];

export type Progress = Schemas["ChangeProgress"];

/** Only the newest requests are listed. */
const REQUESTS_MAX = 500;

/** The error code for a frozen namespace. */
export const FROZEN = "frozen";

/**
 * Requests are also polled. The end of a freeze produces no event, and a user who can read only some
 * items receives none for requests.
 */
const POLL_MILLIS = 10_000;

/** An instance counts as failed after some time in the critical state, which produces no event. */
const PROGRESS_POLL_MILLIS = 5_000;

/** The maker of the requests that a Git source opens. */
const GIT_SOURCE = "git:source";

/** The server adds this prefix to the author name that an unauthenticated user supplies. */
const UNVERIFIED = "said:";

/**
 * The change requests of a namespace, newest first. With `open`, lists those that need attention:
 * the open and scheduled ones, and those that are rolling out, which the server counts as closed.
 */
export function useRequests(namespace: string, open: boolean) {
  const hasEvents = useCan("read", resourceIn(namespace, "configs"));
  return useQuery({
    queryKey: [...requestsKey(namespace), { open }],
    queryFn: async ({ signal }) => {
      const list = (query: { open?: true }) =>
        get("namespaces/{namespace}/change-requests", {
          path: { namespace },
          signal,
          query: { limit: REQUESTS_MAX, ...query },
        });
      if (!open) return list({});
      const [page, all] = await Promise.all([list({ open }), list({})]);
      const rollingOut = all.requests.filter(({ outcome }) => outcome === "rolling-out");
      const byNumber = new Map(
        [...page.requests, ...rollingOut].map((each) => [each.number, each]),
      );
      return { ...page, requests: [...byNumber.values()].sort((a, b) => b.number - a.number) };
    },
    refetchInterval: !hasEvents && pollEvery(POLL_MILLIS),
    meta: { watches: [`/muster/change-requests/${namespace}`] },
  });
}

/** A change request with its diffs against the current items. */
export function useRequest(namespace: string, number: string) {
  const hasEvents = useCan("read", resourceIn(namespace, "configs"));
  return useQuery({
    queryKey: [...requestsKey(namespace), number],
    queryFn: ({ signal }) => getRequest(namespace, number, signal),
    refetchInterval: ({ state }) =>
      state.status !== "error" && (!hasEvents || state.data?.blocked === FROZEN) && POLL_MILLIS,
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

/** The canary progress and the outcome of a request. Disabled until the request is published. */
export function useProgress(namespace: string, request: Request | undefined) {
  const number = String(request?.number);
  const isRollingOut = request?.outcome === "rolling-out";
  return useQuery({
    queryKey: [...rolloutsKey(namespace), { number }],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/change-requests/{number}/progress", {
        path: { namespace, number },
        signal,
      }),
    enabled: request?.state === "published",
    refetchInterval: isRollingOut && pollEvery(PROGRESS_POLL_MILLIS),
    meta: {
      watches: [
        `/muster/change-requests/${namespace}`,
        `/muster/rollouts/${namespace}`,
        isRollingOut ? `/muster/deliveries/${namespace}` : `/config/${namespace}`,
      ],
    },
  });
}

/** The commit that a Git source proposed with this request; undefined for any other request. */
export function commitOf({ makers, message }: Request) {
  const [, subject = "", id] = /^(.*) \(commit ([0-9a-f]+)\)$/s.exec(message) ?? [];
  return makers.includes(GIT_SOURCE) && id !== undefined ? { id, subject } : undefined;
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
