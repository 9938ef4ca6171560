import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "react-router";
import { ApiProblem, call, formWith, get, type Query, type Schemas } from "../api/http";
import type { ItemId } from "../api/items";
import { useRequiresCanary } from "../api/namespaces";
import { requestAddress } from "./addresses";
import { useReviewReason } from "./NamespaceStatus";
import { notify } from "./notices";
import { AUTHOR } from "./stored";
import { showWarnings } from "./warnings";

export type RequestDetail = Schemas["RequestDetail"];

export type RequestedItem = Schemas["RequestedItem"];

/** A proposed change to one item. */
export type ProposedChange = Schemas["ProposedChange"];

const REQUEST = "namespaces/{namespace}/change-requests/{number}";

const SOURCE_MAKER = /^(git|bridge):/;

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
    create: (change: ProposedChange, message: string, allow: string | undefined) =>
      write(
        call("POST", "namespaces/{namespace}/change-requests", {
          path: { namespace },
          query: { author: AUTHOR.get(), message, allow },
          body: { changes: [change] },
        }),
      ),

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

/**
 * Returns a function that opens a request with one change and navigates to that request. If the
 * request needs no review and only carries a required canary, the function also starts it.
 */
export function useProposeChange({ namespace, name }: ItemId) {
  const { create, advance } = useRequestWrites(namespace);
  const needsReview = useReviewReason(namespace) !== undefined;
  const startsCanary = useRequiresCanary(namespace) && !needsReview;
  const navigate = useNavigate();
  return async (
    change: Omit<ProposedChange, "item">,
    message: string,
    allow: string | undefined,
  ): Promise<void> => {
    const number = await create({ item: name, ...change }, message, allow);
    notify(`Opened change request ${number} in ${namespace}`);
    if (startsCanary) {
      await advance(number, { action: "publish", version: 1 }).catch((problem: unknown) =>
        notify("Could not start its canary", "danger", [
          problem instanceof Error ? problem.message : String(problem),
        ]),
      );
    }
    await navigate(requestAddress(namespace, number));
  };
}

/** Whether a Git source or another region has made the request, so that only it can correct it. */
export function isFromSource({ makers }: Schemas["RequestSummary"]): boolean {
  return makers.some((maker) => SOURCE_MAKER.test(maker));
}
