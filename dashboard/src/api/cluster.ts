import { queryOptions, useQuery } from "@tanstack/react-query";
import { get, type Schemas } from "./http";
import { useCan } from "./permissions";
import { pollEvery } from "./queries";

/** The status that a member reports about itself. */
export type NodeStatus = Schemas["ClusterNode"];
export type AllNodes = Schemas["ClusterNodeList"];

export type ClusterStatus = Schemas["ClusterStatus"] & {
  /** Each member's own status. Absent until the members have responded. */
  readonly all?: AllNodes;
};

const POLL_MILLIS = 3_000;
const NODES_POLL_MILLIS = 5_000;
const TIMEOUT_MILLIS = 5_000;

/** The watch stream covers only the data tree, so the cluster status is polled. */
const STATUS = queryOptions({
  queryKey: ["cluster"],
  queryFn: ({ signal }) => get("cluster", { signal, timeoutMillis: TIMEOUT_MILLIS }),
  refetchInterval: pollEvery(POLL_MILLIS),
  // The next poll is the retry. Failing at once keeps stale data from looking current.
  retry: false,
  staleTime: 0,
});

/** Polls the cluster status as the serving node sees it, without contacting other members. */
export function useClusterStatus() {
  return useQuery({ ...STATUS, enabled: useCan("read", "/cluster") });
}

/** Like {@link useClusterStatus}, but each poll also queries every member. */
export function useCluster() {
  const all = useAllNodes();
  return useQuery({
    ...STATUS,
    select: (status): ClusterStatus => (all === undefined ? status : { ...status, all }),
  });
}

/**
 * Polls all members. This is a separate query because a hung member would delay the first render.
 */
function useAllNodes(): AllNodes | undefined {
  const { data, isError } = useQuery({
    queryKey: ["cluster", "nodes"],
    queryFn: ({ signal }) => get("cluster/nodes", { signal, timeoutMillis: TIMEOUT_MILLIS }),
    refetchInterval: pollEvery(NODES_POLL_MILLIS),
    retry: false,
    staleTime: 0,
  });
  return isError ? undefined : data;
}

export interface Quorum {
  readonly members: number;
  readonly reachable: number;
  readonly needed: number;
  /** How many more voters can fail before writes stop. */
  readonly failuresTolerated: number;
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
    failuresTolerated: status.failuresTolerated,
  };
}

export interface Lag {
  /** The largest lag in log entries. Absent if no member reported its lag. */
  readonly max?: number;
  /** The members whose lag is unknown. */
  readonly unknown: readonly string[];
}

/** Returns how far the members lag behind the leader, or undefined until they have responded. */
export function lagOf({ all, members }: ClusterStatus): Lag | undefined {
  if (all === undefined) return undefined;
  // A member may have become unreachable after it responded.
  const unreachable = new Set(
    members.filter(({ reachable }) => !reachable).map(({ name }) => name),
  );
  const lags = new Map(
    all.nodes.filter(({ name }) => !unreachable.has(name)).map(({ name, lag }) => [name, lag]),
  );
  const known = [...lags.values()].filter((lag) => lag !== undefined);
  return {
    ...(known.length > 0 && { max: Math.max(...known) }),
    unknown: members.map(({ name }) => name).filter((name) => lags.get(name) === undefined),
  };
}
