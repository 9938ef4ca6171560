import { keepPreviousData, useInfiniteQuery } from "@tanstack/react-query";
import { get } from "../../api/http";
import type { Release } from "./api";
import { itemPath, segmentOf, type ItemId, type ReportPage } from "../../api/items";

export type RevisionDeliveries = ReportPage["revisions"][number];

const PAGE_SIZE = 100;

/** Filters delivery reports. An empty field matches all clients. */
export interface ReportFilter {
  /** The revision that the client has. */
  readonly revision: string;
  /** `failed` or `behind`. */
  readonly only: string;
}

/** Lists an item's delivery reports, ordered by client name. */
export function useReports(id: ItemId, { revision, only }: ReportFilter) {
  return useInfiniteQuery({
    queryKey: ["configs", "reports", id.namespace, id.name, revision, only],
    queryFn: ({ signal, pageParam }) => {
      const failed = only === "failed" || undefined;
      const behind = only === "behind" || undefined;
      const query = { failed, behind, limit: PAGE_SIZE, cursor: pageParam };
      return get("namespaces/{namespace}/reports/{item}", {
        path: itemPath(id),
        signal,
        query,
        userQuery: { revision },
      });
    },
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    placeholderData: keepPreviousData,
    meta: {
      watches: [
        `/muster/deliveries/${id.namespace}/${segmentOf(id.name)}`,
        `/muster/rollouts/${id.namespace}/${segmentOf(id.name)}`,
        `/config/${id.namespace}/${id.name}`,
      ],
    },
  });
}

/** Labels a delivered revision by release number, so that the UI does not mix the two. */
export function revisionLabel(
  revision: number,
  { ofRollout }: Pick<ReportPage, "ofRollout">,
  releases: readonly Release[],
): string {
  if (revision === ofRollout) return "canary";
  const base = releases.find((each) => each.revision <= revision);
  if (base === undefined) return `before release ${releases.at(-1)?.release ?? 1}`;
  // Only canaries have revisions between those of releases.
  return `${base.revision === revision ? "" : "canary after "}release ${base.release}`;
}
