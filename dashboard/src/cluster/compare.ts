import type { AllNodes } from "../api/cluster";

export type Verdict = "agree" | "differ" | "other positions" | "alone";

/** Compares the nodes' digests. Only digests of the same log index must match. */
export function verdictOf({ nodes }: AllNodes): Verdict {
  const byPosition = new Map<number, string>();
  let responses = 0;
  for (const { digest } of nodes) {
    if (digest === undefined) continue;
    responses++;
    const other = byPosition.get(digest.applied);
    if (other !== undefined && other !== digest.sha256) return "differ";
    byPosition.set(digest.applied, digest.sha256);
  }
  if (responses < 2) return "alone";
  return byPosition.size === 1 ? "agree" : "other positions";
}
