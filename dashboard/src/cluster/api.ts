import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import type { AllNodes, ClusterStatus } from "../api/cluster";
import { call, get, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";
import { verdictOf } from "./compare";

/** Polls the cluster-wide settings, which are not in the tree. */
export function useSettings() {
  return useQuery({
    queryKey: ["cluster", "settings"],
    queryFn: ({ signal }) => get("cluster/settings", { signal }),
    refetchInterval: pollEvery(15_000),
  });
}

/** Sets the data budget. Fails if the settings changed since `base` was read. */
export function useSetBudget(base: Schemas["ClusterSettingsInfo"]) {
  const client = useQueryClient();
  return useMutation({
    mutationFn: (dataBudgetBytes: number) =>
      call("PUT", "cluster/settings", { body: { dataBudgetBytes }, ifRevision: base.revision }),
    onSuccess: () => client.invalidateQueries({ queryKey: ["cluster"] }),
  });
}

/** Changes the members or the leader, and then reloads the cluster's status. */
export function useMembership() {
  const client = useQueryClient();
  const change = async (sent: Promise<unknown>) => {
    await sent;
    void client.invalidateQueries({ queryKey: ["cluster"] });
  };
  const member = "cluster/members/{name}";
  return {
    add: (name: string, body: Schemas["ClusterMemberBody"]) =>
      change(call("PUT", member, { path: { name }, body })),
    promote: (name: string, replace: string) =>
      change(call("POST", `${member}/promote`, { path: { name }, query: { replace } })),
    remove: (name: string) => change(call("DELETE", member, { path: { name } })),
    transfer: (to: string) => change(call("POST", "cluster/leader", { query: { to } })),
  };
}

/** Requests per comparison. During writes, members may respond at different log indexes. */
const ATTEMPTS_MAX = 5;
/** The interval and maximum number of automatic comparisons while the result is inconclusive. */
const RECHECK_MILLIS = 5_000;
const COMPARISONS_MAX = 6;
/** Longer than the server waits for an unresponsive member. */
const TIMEOUT_MILLIS = 40_000;

/**
 * Fetches the state digests of all members. Each hashes the whole state, so this runs only on
 * `refetch`, or on mount if `isAutomatic` is set. A result is discarded when a member is lost or
 * returns.
 */
export function useDigests({ members }: ClusterStatus, isAutomatic: boolean) {
  return useQuery({
    queryKey: ["digests", members.map(({ name, reachable }) => [name, reachable])],
    queryFn: async ({ signal }) => {
      const fetchDigests = () =>
        get("cluster/nodes", {
          query: { digest: true },
          signal,
          timeoutMillis: TIMEOUT_MILLIS,
        });
      let digests = await fetchDigests();
      for (let attempt = 1; attempt < ATTEMPTS_MAX && shouldRetry(digests); attempt++)
        digests = await fetchDigests();
      return digests;
    },
    enabled: isAutomatic,
    retry: false,
    staleTime: Infinity,
    // Repeats an inconclusive comparison: a member that just started may not have responded.
    refetchInterval: ({ state: { data, status, dataUpdateCount } }) =>
      isAutomatic &&
      status !== "error" &&
      data !== undefined &&
      dataUpdateCount < COMPARISONS_MAX &&
      !isConclusive(data) &&
      RECHECK_MILLIS,
    gcTime: 0,
  });
}

function isConclusive(digests: AllNodes): boolean {
  const verdict = verdictOf(digests);
  return verdict === "differ" || (verdict === "agree" && digests.silentNodes.length === 0);
}

function shouldRetry(digests: AllNodes): boolean {
  return digests.silentNodes.length === 0 && verdictOf(digests) === "other positions";
}
