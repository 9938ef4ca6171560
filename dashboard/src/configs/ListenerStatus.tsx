import { Label } from "@patternfly/react-core";
import { byStatus, ConfigStatus } from "../ui/ConfigStatus";
import { formatNumber } from "../ui/numbers";
import type { WatchedItem } from "./listenerCounts";

/**
 * Shows the worst that is known of an item's listeners. One that has received the item may still
 * reject it or need a restart, so the statuses of the processes count too.
 */
export function ListenerStatus({
  counts: { listeners, behind, statuses = {} },
}: {
  counts: Pick<WatchedItem, "listeners" | "behind" | "statuses">;
}) {
  const [worst] = Object.entries(statuses)
    .map(([status, count]) => ({ status, count }))
    .sort(byStatus);
  if (behind > 0 && worst?.status !== "rejecting") {
    return (
      <Label isCompact status="warning">
        {formatNumber(behind)} of {formatNumber(listeners)} outdated
      </Label>
    );
  }
  if (worst === undefined || worst.status === "current")
    return `${formatNumber(listeners)} up to date`;
  return <ConfigStatus status={worst.status} prefix={`${formatNumber(worst.count)} `} />;
}
