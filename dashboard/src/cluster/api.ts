import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import type { AllNodes } from "../api/cluster";
import { call, get, type Options, type Schemas } from "../api/http";
import { every } from "../api/queries";
import { verdictOf } from "./compare";

/** Polls the cluster-wide settings, which are not in the tree. */
export function useSettings() {
  return useQuery({
    queryKey: ["cluster", "settings"],
    queryFn: ({ signal }) => get<Schemas["ClusterSettingsInfo"]>("cluster/settings", { signal }),
    refetchInterval: every(15_000),
  });
}

/** Sets the data budget. Fails if the settings changed since `base` was read. */
export function useSetBudget(seen: Schemas["ClusterSettingsInfo"]) {
  const client = useQueryClient();
  return useMutation({
    mutationFn: (dataBudgetBytes: number) =>
      call("PUT", "cluster/settings", { body: { dataBudgetBytes }, ifRevision: seen.revision }),
    onSuccess: () => client.invalidateQueries({ queryKey: ["cluster"] }),
  });
}

/** Changes the members or the leader, and then reloads the cluster's status. */
export function useMembership() {
  const client = useQueryClient();
  const change = async (method: "PUT" | "POST" | "DELETE", path: string, options: Options = {}) => {
    await call(method, `cluster/${path}`, options);
    void client.invalidateQueries({ queryKey: ["cluster"] });
  };
  const member = (name: string) => `members/${encodeURIComponent(name)}`;
  return {
    add: (name: string, body: Schemas["ClusterMemberBody"]) =>
      change("PUT", member(name), { body }),
    promote: (name: string, replace: string) =>
      change("POST", `${member(name)}/promote`, { query: { replace } }),
    remove: (name: string) => change("DELETE", member(name)),
    transfer: (to: string) => change("POST", "leader", { query: { to } }),
  };
}

/**
 * During writes, members may respond at different log indexes, so one comparison makes up to this
 * many requests.
 */
const ASKED_MAX = 5;
/** The interval and maximum number of automatic comparisons while the result is inconclusive. */
const PAUSE_MILLIS = 5_000;
const COMPARED_MAX = 6;
/** Longer than the server waits for an unresponsive member. */
const PATIENCE_MILLIS = 40_000;

/**
 * Fetches the state digests of all members. Each hashes the whole state, so this runs only on
 * `refetch`, or on mount if `isAutomatic` is set.
 */
export function useDigests(atOnce: boolean) {
  return useQuery({
    queryKey: ["digests"],
    queryFn: async ({ signal }) => {
      const ask = () =>
        get<AllNodes>("cluster/nodes", {
          query: { digest: true },
          signal,
          patienceMillis: PATIENCE_MILLIS,
        });
      let found = await ask();
      for (let asked = 1; asked < ASKED_MAX && isWorthAsking(found); asked++) found = await ask();
      return found;
    },
    enabled: atOnce,
    retry: false,
    staleTime: Infinity,
    // A member that has just started may not have responded.
    refetchInterval: ({ state: { data, status, dataUpdateCount } }) =>
      atOnce &&
      status !== "error" &&
      data !== undefined &&
      dataUpdateCount < COMPARED_MAX &&
      !isSettled(data) &&
      PAUSE_MILLIS,
    gcTime: 0,
  });
}

function isSettled(found: AllNodes): boolean {
  const verdict = verdictOf(found);
  return verdict === "differ" || (verdict === "agree" && found.silentNodes.length === 0);
}

function isWorthAsking(found: AllNodes): boolean {
  return found.silentNodes.length === 0 && verdictOf(found) === "other positions";
}
