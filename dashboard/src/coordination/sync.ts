import type { Schemas } from "../api/http";

/** The primitives that have holders and a queue of waiters. */
export type SyncKind = "locks" | "elections" | "semaphores";

/** A session's hold on a primitive, or its place in the queue. */
export interface Claim {
  readonly session: string;
  readonly owner: string;
  readonly sinceMillis: number;
  readonly note?: string;
  /** The fencing token. Set for holders only. */
  readonly token?: number;
  readonly mode?: "read" | "write";
  readonly permits?: number;
  /** The address and data that an election candidate publishes. */
  readonly proclamation?: Schemas["Proclamation"];
  /** Set for waiters only. */
  readonly position?: number;
  readonly waitsFor?: readonly string[];
  /** The locks that this waiter asked to acquire atomically. */
  readonly together?: readonly string[];
}

/** Starts a forced release. Undefined if the user lacks the permission. */
export type ReleaseHandler = ((claim: Claim) => void) | undefined;

/** The state of a lock, election or semaphore. */
export interface Sync {
  readonly holders: readonly Claim[];
  readonly holdersTotal: number;
  readonly waiters: readonly Claim[];
  readonly waitersTotal: number;
  readonly revision: number;
  readonly lockDelaySeconds: number;
  /** Expired holders whose lock delay still blocks acquisition. */
  readonly keptBack: readonly Schemas["LockDelay"][];
  readonly permits?: number;
  readonly free?: number;
}

/**
 * Normalizes the three kinds to one shape: an election's leader is its holder, and its candidates
 * are the waiters.
 */
export function syncOf(
  response: Schemas["Election"] | Schemas["Lock"] | Schemas["Semaphore"],
): Sync {
  if (!("candidates" in response)) return response;
  const { leader, candidates, candidatesTotal, ...rest } = response;
  const holders = leader === undefined ? [] : [{ ...leader, token: leader.term }];
  return {
    ...rest,
    holders,
    holdersTotal: holders.length,
    waiters: candidates,
    waitersTotal: candidatesTotal,
  };
}
