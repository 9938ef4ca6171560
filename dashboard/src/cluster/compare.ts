import type { AllNodes } from "../api/cluster";

export type Verdict = "agree" | "differ" | "other positions" | "alone";

/** Compares the nodes' digests. Only digests of the same log index must match. */
export function verdictOf({ nodes }: AllNodes): Verdict {
  const byPosition = new Map<number, string>();
  let told = 0;
  for (const { digest } of nodes) {
    if (digest === undefined) continue;
    told++;
    const other = byPosition.get(digest.applied);
    if (other !== undefined && other !== digest.sha256) return "differ";
    byPosition.set(digest.applied, digest.sha256);
  }
  if (told < 2) return "alone";
  return byPosition.size === 1 ? "agree" : "other positions";
}
