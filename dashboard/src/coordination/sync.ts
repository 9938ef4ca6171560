import type { Schemas } from "../api/http";

/** Locks, elections and semaphores: sessions hold them, and others wait in a queue. */
export type SyncKind = "locks" | "elections" | "semaphores";

/** What one session holds, or waits for. */
export interface Claim {
  readonly session: string;
  readonly owner: string;
  readonly sinceMillis: number;
  readonly note?: string;
  /** Only of those who hold it. */
  readonly token?: number;
  readonly mode?: "read" | "write";
  readonly permits?: number;
  readonly proclamation?: Schemas["Proclamation"];
  /** Only of those who wait. */
  readonly position?: number;
  readonly waitsFor?: readonly string[];
  readonly together?: readonly string[];
}

/** Starts a forced release. Undefined if the user lacks the permission. */
export type ReleaseHandler = ((claim: Claim) => void) | undefined;

export interface Sync {
  readonly holders: readonly Claim[];
  readonly holdersTotal: number;
  readonly waiters: readonly Claim[];
  readonly waitersTotal: number;
  readonly revision: number;
  readonly lockDelaySeconds: number;
  readonly keptBack: readonly Schemas["LockDelay"][];
  readonly permits?: number;
  readonly free?: number;
}

/** An election in the words of locks: its leader holds it. */
export function syncOf(shown: Schemas["Election"] | Schemas["Lock"] | Schemas["Semaphore"]): Sync {
  if (!("candidates" in shown)) return shown;
  const { leader, candidates, candidatesTotal, ...rest } = shown;
  const holders = leader === undefined ? [] : [{ ...leader, token: leader.term }];
  return {
    ...rest,
    holders,
    holdersTotal: holders.length,
    waiters: candidates,
    waitersTotal: candidatesTotal,
  };
}
