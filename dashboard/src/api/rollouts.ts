import { useQuery } from "@tanstack/react-query";
import { ApiProblem, getAll, type Schemas } from "./http";

export type RolloutSummary = Schemas["RolloutSummary"];

const ROLLOUTS_MAX = 10_000;
const ATTEMPTS_MAX = 3;

/** The prefix of the keys of all queries about a namespace's rollouts. */
export function rolloutsKey(namespace: string) {
  return ["configs", "rollouts", namespace] as const;
}

async function getRollouts(namespace: string, signal?: AbortSignal) {
  const options = { path: { namespace }, signal, max: ROLLOUTS_MAX };
  const found = await getAll("namespaces/{namespace}/rollouts", "rollouts", options);
  return new Map(found.entries.map((rollout) => [rollout.name, rollout]));
}

/**
 * Ends a rollout if it still has the content that the user saw and, for a publication, the state. A
 * step changes the rollout's ETag too, so the request carries the latest one that has both.
 */
export async function writeIfUnchanged<T>(
  namespace: string,
  seen: RolloutSummary,
  outcome: "published" | "aborted",
  write: (ifRevision: number) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const now = (await getRollouts(namespace)).get(seen.name);
    if (now?.revision !== seen.revision || (outcome === "published" && now.state !== seen.state)) {
      throw new ApiProblem(
        412,
        "",
        `Nothing was ${outcome}, because the canary was replaced or its state has changed. Close this dialog and check it again.`,
      );
    }
    try {
      return await write(now.version);
    } catch (problem) {
      const hasMoved = problem instanceof ApiProblem && problem.status === 412;
      if (!hasMoved || attempt === ATTEMPTS_MAX) throw problem;
    }
  }
}

/** Returns the rollouts of a namespace by item name, or undefined while they load. */
export function useRollouts(namespace: string): ReadonlyMap<string, RolloutSummary> | undefined {
  return useQuery({
    queryKey: rolloutsKey(namespace),
    queryFn: ({ signal }) => getRollouts(namespace, signal),
    meta: { watches: [`/muster/rollouts/${namespace}`] },
    // Every row mounts this query, so a 403 must not be retried for each one.
    retryOnMount: ({ state }) => !(state.error instanceof ApiProblem && state.error.status === 403),
  }).data;
}

/** Returns the sentence that goes before the reason of a waiting rollout. */
export function waitingTitle({ needsAction }: RolloutSummary): string {
  return needsAction ? "Waiting until someone acts." : "Waiting.";
}

/** Returns `rolling-out`, or why the rollout does not advance: `waiting`, `paused` or `halted`. */
export function rolloutStatus({ state, waiting }: RolloutSummary): string {
  if (state !== "running") return state;
  return waiting ? "waiting" : "rolling-out";
}
