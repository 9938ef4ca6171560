import { queryOptions, useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "./http";
import { useCan } from "./permissions";
import { every } from "./queries";

/** How a member does, as it says itself. */
export type NodeFigures = Schemas["ClusterNode"];
export type AllNodes = Schemas["ClusterNodeList"];

export type ClusterStatus = Schemas["ClusterStatus"] & {
  /** What the members say themselves; absent until they were asked. */
  readonly all?: AllNodes;
};

const POLLED_MILLIS = 3_000;
const NODES_POLLED_MILLIS = 5_000;
const PATIENCE_MILLIS = 5_000;

/** It is not in the tree, so it is polled. */
const STATUS = queryOptions({
  queryKey: ["cluster"],
  queryFn: ({ signal }) =>
    get<Schemas["ClusterStatus"]>("cluster", { signal, patienceMillis: PATIENCE_MILLIS }),
  refetchInterval: every(POLLED_MILLIS),
  // The next poll is the next try: until then nobody shall take what was for what is.
  retry: false,
  staleTime: 0,
});

/** How the cluster does, as the node behind this page sees it; no other member is asked. */
export function useClusterStatus() {
  return useQuery({ ...STATUS, enabled: useCan("read", "/cluster") });
}

/** As {@link useClusterStatus}, and what all members say themselves: each poll asks every one. */
export function useCluster() {
  const all = useAllNodes();
  return useQuery({
    ...STATUS,
    select: (status): ClusterStatus => (all === undefined ? status : { ...status, all }),
  });
}

/** One that hangs holds up this answer, so it is not waited for with what the page begins with. */
function useAllNodes(): AllNodes | undefined {
  const { data, isError } = useQuery({
    queryKey: ["cluster", "nodes"],
    queryFn: ({ signal }) =>
      get<AllNodes>("cluster/nodes", { signal, patienceMillis: PATIENCE_MILLIS }),
    refetchInterval: every(NODES_POLLED_MILLIS),
    retry: false,
    staleTime: 0,
  });
  return isError ? undefined : data;
}

export interface Quorum {
  readonly members: number;
  readonly reachable: number;
  readonly needed: number;
  /** How many more may fail until nothing can be written. */
  readonly spare: number;
}

/** Returns the members that count toward the quorum. */
export function votersOf(status: ClusterStatus) {
  return status.members.filter(({ role }) => role === "voter");
}

export function quorumOf(status: ClusterStatus): Quorum {
  const voters = votersOf(status);
  return {
    members: voters.length,
    reachable: voters.filter((member) => member.reachable).length,
    needed: status.quorum,
    spare: status.failuresTolerated,
  };
}

/** Whether the node behind this page is told what others write: it has a leader, and a majority with it. */
export function isLed(status: ClusterStatus): boolean {
  const { reachable, needed } = quorumOf(status);
  return status.leader !== null && reachable >= needed;
}

/** A node that lacks this many positions of the log is behind, and not merely busy. */
export const LAG_MAX = 1_000;

export interface Lag {
  /** How many positions the last one is behind the leader; absent if that is known of nobody. */
  readonly most?: number;
  /** Members of whom it is not known. */
  readonly unknown: readonly string[];
}

/** How far the members are behind the leader; nothing before they were asked. */
export function lagOf({ all, members }: ClusterStatus): Lag | undefined {
  if (all === undefined) return undefined;
  // One that has gone since then may have answered.
  const gone = new Set(members.filter(({ reachable }) => !reachable).map(({ name }) => name));
  const lags = new Map(
    all.nodes.filter(({ name }) => !gone.has(name)).map(({ name, lag }) => [name, lag]),
  );
  const known = [...lags.values()].filter((lag) => lag !== undefined);
  return {
    ...(known.length > 0 && { most: Math.max(...known) }),
    unknown: members.map(({ name }) => name).filter((name) => lags.get(name) === undefined),
  };
}
