import type { RolloutSummary } from "../../api/rollouts";
import { formatList } from "../numbers";
import { RelativeTime, useNow } from "../time";

/**
 * Says when a running rollout advances. The server's `nextAt` is only the earliest time, because a
 * step counts from when its canaries use the change. Once it has passed, this says what is awaited.
 */
export function NextStep({
  rollout: { next, nextAt },
  restarting = [],
}: {
  rollout: Pick<RolloutSummary, "next" | "nextAt">;
  /** The processes that Muster is restarting. */
  restarting?: readonly string[] | undefined;
}) {
  const nowMillis = useNow();
  if (next === undefined) return "Stays at this step until you publish it.";
  const target = next === 100 ? "all processes" : `${next}%`;
  const condition = `It goes to ${target} once the canaries have used the change for the whole step, and have stayed healthy.`;
  if (restarting.length > 0)
    return `Waiting for ${formatList(restarting)} to restart. ${condition}`;
  if (nextAt === undefined || Date.parse(nextAt) <= nowMillis) return condition;
  return (
    <>
      If the canaries stay healthy, it goes to {target} <RelativeTime at={nextAt} />.
    </>
  );
}
