import { useQuery, useQueryClient } from "@tanstack/react-query";
import { ApiProblem, call, get, type RequestOptions, type Schemas } from "../../api/http";
import { pathIn, useNamespaces } from "../../api/namespaces";
import { useMe } from "../../api/me";
import { AUTHOR, useStored } from "../../ui/stored";
import { showWarnings } from "../warnings";

export type Request = Schemas["RequestSummary"];
export type RequestDetail = Schemas["RequestDetail"];
export type RequestedItem = Schemas["RequestedItem"];

/** A proposed change to one item. */
export type ProposedChange = Schemas["ProposedChange"];

/** Only the newest requests are listed. */
const REQUESTS_MAX = 500;

/** The error code for a frozen namespace. */
export const FROZEN = "frozen";

/** The end of a freeze produces no event, so it is polled. */
const FROZEN_POLL_MILLIS = 15_000;

/** The prefix of names that anonymous users declare themselves. */
const UNVERIFIED = "said:";

function requestsKey(namespace: string) {
  return ["configs", "requests", namespace] as const;
}

/** The change requests of a namespace, newest first. */
export function useRequests(namespace: string, open: boolean) {
  return useQuery({
    queryKey: [...requestsKey(namespace), { open }],
    queryFn: ({ signal }) =>
      get<Schemas["RequestPage"]>(pathIn(namespace, "change-requests"), {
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
    queryFn: ({ signal }) =>
      get<RequestDetail>(pathIn(namespace, `change-requests/${encodeURIComponent(number)}`), {
        signal,
      }),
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

/** The number of approvals that a namespace requires. */
export function useApprovals(namespace: string): number {
  return useNamespaces().data?.find(({ name }) => name === namespace)?.approvals ?? 0;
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

/** Write operations on change requests. Each returns the request number. */
export function useRequestWrites(namespace: string) {
  const client = useQueryClient();
  const write = async (method: "PUT" | "POST" | "DELETE", rest: string, options: RequestOptions) => {
    const path = pathIn(namespace, `change-requests${rest}`);
    const query = { author: AUTHOR.get(), ...options.query };
    try {
      const { data } = await call<Schemas["RequestWritten"]>(method, path, { ...options, query });
      showWarnings(data);
      return data.number;
    } finally {
      // Reload after an error too: it may be due to a newer version.
      await client.invalidateQueries({ queryKey: requestsKey(namespace) });
    }
  };
  return {
    create: (change: ProposedChange, message: string) =>
      write("POST", "", { query: { message }, body: { changes: [change] } }),

    /** Adds an item to an open request and appends the message to the request's own. */
    add: async (number: number, change: ProposedChange, message: string) => {
      const path = pathIn(namespace, `change-requests/${number}`);
      const { request, changes } = await get<RequestDetail>(path);
      if (changes.some(({ item }) => item === change.item)) {
        throw new ApiProblem(0, "", `This request already changes ${change.item}.`);
      }
      if (changes.some(({ secret }) => secret)) {
        throw new ApiProblem(
          0,
          "",
          "This request contains a secret and cannot be extended here. Create a new request.",
        );
      }
      return write("PUT", `/${number}`, {
        query: {
          version: request.version,
          message: [request.message, message].filter(Boolean).join("; "),
        },
        body: { changes: [...changes.map(toProposedChange), change] },
      });
    },

    advance: (number: number, query: RequestOptions["query"]) => write("POST", `/${number}`, { query }),
    /** Fails if the request is no longer at this version. */
    withdraw: (number: number, version: number) =>
      write("DELETE", `/${number}`, { query: { version } }),
  };
}

function toProposedChange(change: RequestedItem): ProposedChange {
  const { item, base } = change;
  if (change.delete) return { item, base, delete: true };
  const { contentType, content, contentBase64, owner, description, labels, rollout } = change;
  return { item, base, contentType, content, contentBase64, owner, description, labels, rollout };
}
