import { useInfiniteQuery, useQuery } from "@tanstack/react-query";
import { ApiProblem, get, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";
import { applicationAddress } from "../ui/addresses";
import { processName } from "../ui/processName";

export type Application = Schemas["ApplicationDetail"];
export type Process = Schemas["ApplicationProcess"];
export type Change = Schemas["TimelineChange"];
export type TimelineEvent = Schemas["TimelineEvent"];

/** A user who may not read the cluster's state receives no events for processes. */
const POLL_MILLIS = 5_000;
const BAKE_REFRESH_MILLIS = 5_000;
const CHANGES_PER_PAGE = 20;
const RECENT_CHANGES_MAX = 100;

const isBaking = ({ bake }: Change) => bake?.state === "baking";

/** An application's files, processes and status. The data is null if Muster does not know it. */
export function useApplication(namespace: string, app: string) {
  return useQuery({
    queryKey: ["applications", "detail", namespace, app],
    queryFn: async ({ signal }) => {
      try {
        const path = { namespace, app };
        return await get("namespaces/{namespace}/applications/{app}", { path, signal });
      } catch (problem) {
        if (problem instanceof ApiProblem && problem.code === "unknown-application") return null;
        throw problem;
      }
    },
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: {
      watches: [
        `/services/${namespace}/${app}`,
        ...["/config", "/muster/deliveries", "/muster/rollouts", "/muster/restarts"].map(
          (branch) => `${branch}/${namespace}`,
        ),
      ],
    },
  });
}

/** The timeline of an application or a whole namespace, newest first, with the changes' diffs. */
export function useTimeline(namespace: string, app: string | undefined) {
  return useInfiniteQuery({
    queryKey: ["applications", "timeline", namespace, app],
    queryFn: ({ pageParam, signal }) =>
      get("namespaces/{namespace}/timeline", {
        path: { namespace },
        query: { app, diff: true, limit: CHANGES_PER_PAGE, cursor: pageParam },
        signal,
      }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.next,
    // Bake times, the services' histories and their watchers change without a release or a rollout.
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: { watches: [`/history/${namespace}`, `/muster/rollouts/${namespace}`] },
  });
}

/** The newest changes without their diffs, for the chart's marks and the latest verdict. */
export function useRecentChanges(namespace: string, app: string): readonly Change[] {
  const { data } = useQuery({
    queryKey: ["applications", "timeline", namespace, app, "recent"],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/changes", {
        path: { namespace },
        query: { app, limit: RECENT_CHANGES_MAX },
        signal,
      }),
    refetchInterval: ({ state }) =>
      state.data?.changes.some(isBaking) ? BAKE_REFRESH_MILLIS : false,
    meta: { watches: [`/history/${namespace}`, `/muster/rollouts/${namespace}`] },
  });
  return data?.changes ?? [];
}

/** The requests of the application's last hour, and those of each process's last minute. */
export function useTraffic(namespace: string, app: string) {
  return useQuery({
    queryKey: ["traffic", namespace, app],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/traffic/{app}", { path: { namespace, app }, signal }),
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

const TIME = new Intl.DateTimeFormat("en", {
  month: "short",
  day: "numeric",
  hour: "2-digit",
  minute: "2-digit",
  hourCycle: "h23",
});

export const timeOf = ({ at }: { at: string }) => TIME.format(new Date(at));

export const isPublished = ({ outcome }: Pick<Change, "outcome">) =>
  /published|rolled-back/.test(outcome);

/**
 * Returns the revision that names a change. An unpublished change keeps that of its canary, because
 * the revision that has ended it may belong to its replacement or to a rollback.
 */
export function revisionOf(change: Change): number {
  return isPublished(change) ? change.revision : (change.canaryRevision ?? change.revision);
}

/** Returns the address of a change in the application's timeline. */
export function changeAddress(namespace: string, app: string, change: Change): string {
  return `${applicationAddress(namespace, app, "timeline")}&change=${revisionOf(change)}`;
}

export function nameOf(process: Process): string {
  return processName(process) ?? "";
}

export function keyOf({ client, service, instance }: Process): string {
  return [client, service, instance].join("/");
}

/** Leaves out the last line of a release's message, if that only names its change request. */
export function subjectOf(message: string): string {
  return message.replace(/(^|\n)change request \d+$/, "");
}
