import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "react-router";
import { ApiProblem, call, formWith, get, type Query, type Schemas } from "../api/http";
import type { ItemId } from "../api/items";
import { requestAddress } from "./addresses";
import { notify } from "./notices";
import { AUTHOR } from "./stored";
import { showWarnings } from "./warnings";

export type RequestDetail = Schemas["RequestDetail"];

export type RequestedItem = Schemas["RequestedItem"];

/** A proposed change to one item. */
export type ProposedChange = Schemas["ProposedChange"];

const REQUEST = "namespaces/{namespace}/change-requests/{number}";

export function requestsKey(namespace: string) {
  return ["configs", "requests", namespace] as const;
}

/** Reads a change request with all pages of its changes. Fails if it is edited meanwhile. */
export async function getRequest(
  namespace: string,
  number: number | string,
  signal?: AbortSignal,
): Promise<RequestDetail> {
  const path = { namespace, number: String(number) };
  const detail = await get(REQUEST, { path, signal });
  while (detail.next !== undefined) {
    const page = await get(REQUEST, { path, signal, query: { after: detail.next } });
    if (page.request.version !== detail.request.version) {
      throw new ApiProblem(0, "", "The change request was edited while it loaded.");
    }
    detail.changes.push(...page.changes);
    detail.next = page.next;
  }
  return detail;
}

/** Write operations on change requests. Each returns the request number. */
export function useRequestWrites(namespace: string) {
  const client = useQueryClient();
  const pathOf = (number: number) => ({ namespace, number: String(number) });
  const write = async (
    sent: Promise<{ data: Schemas["RequestWritten"] | Schemas["Transfer"] }>,
  ) => {
    try {
      const { data } = await sent;
      showWarnings(data);
      return formWith("number", data).number;
    } finally {
      // Reloads after an error too, because a newer version of the request may have caused it.
      await client.invalidateQueries({ queryKey: requestsKey(namespace) });
    }
  };
  return {
    create: (change: ProposedChange, message: string) =>
      write(
        call("POST", "namespaces/{namespace}/change-requests", {
          path: { namespace },
          query: { author: AUTHOR.get(), message },
          body: { changes: [change] },
        }),
      ),

    /** Adds an item to an open request and appends the message to the request's own. */
    add: async (number: number, change: ProposedChange, message: string) => {
      const { request, changes } = await getRequest(namespace, number);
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
      return write(
        call("PUT", REQUEST, {
          path: pathOf(number),
          query: {
            author: AUTHOR.get(),
            version: request.version,
            message: [request.message, message].filter(Boolean).join("; "),
          },
          body: { changes: [...changes.map(toProposedChange), change] },
        }),
      );
    },

    advance: (number: number, query: Query<"POST", typeof REQUEST>) =>
      write(
        call("POST", REQUEST, { path: pathOf(number), query: { author: AUTHOR.get(), ...query } }),
      ),
    /** Fails if the request is no longer at this version. */
    withdraw: (number: number, version: number) =>
      write(
        call("DELETE", REQUEST, { path: pathOf(number), query: { author: AUTHOR.get(), version } }),
      ),
  };
}

function toProposedChange(change: RequestedItem): ProposedChange {
  const { item, base, rollout } = change;
  if (change.delete) return { item, base, delete: true, rollout };
  const { contentType, content, contentBase64, owner, description, labels } = change;
  return { item, base, contentType, content, contentBase64, owner, description, labels, rollout };
}

/** The placeholder number of a request that does not exist yet. */
export const NEW_REQUEST = 0;

/** Returns a function that adds a change to a new or open request and navigates to that request. */
export function useProposeChange({ namespace, name }: ItemId) {
  const { create, add } = useRequestWrites(namespace);
  const navigate = useNavigate();
  return async (
    change: Omit<ProposedChange, "item">,
    message: string,
    into = NEW_REQUEST,
  ): Promise<void> => {
    const proposed = { item: name, ...change };
    const number = await (into === NEW_REQUEST
      ? create(proposed, message)
      : add(into, proposed, message));
    notify(`Added ${name} to change request ${number}`);
    await navigate(requestAddress(namespace, number));
  };
}
