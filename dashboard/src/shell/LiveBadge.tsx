import { Label } from "@patternfly/react-core";
import { useState, useSyncExternalStore } from "react";
import { hasLeaderAndQuorum, useClusterStatus } from "../api/cluster";
import { useLiveStream } from "../ui/live";

/**
 * Returns the time at which the serving node stopped responding or lost its quorum. Its watch
 * stream may then miss writes even though it is connected.
 */
function useStaleSince(): number | undefined {
  const { data, dataUpdatedAt, isError } = useClusterStatus();
  const [sinceMillis, setSince] = useState<number>();
  const behind = data !== undefined && (isError || !hasLeaderAndQuorum(data));
  if (behind !== (sinceMillis !== undefined)) setSince(behind ? dataUpdatedAt : undefined);
  return sinceMillis;
}

/** Shows whether the page is receiving live updates, and if not, since when. */
export function LiveBadge() {
  const staleSince = useStaleSince();
  const stream = useLiveStream();
  const liveness = useSyncExternalStore(
    (listener) => stream.subscribe({ liveness: listener }),
    () => stream.liveness,
  );
  const sinceMillis = Math.min(
    liveness.live ? Infinity : liveness.sinceMillis,
    staleSince ?? Infinity,
  );
  return (
    <span role="status">
      {sinceMillis === Infinity ? (
        <Label color="green" variant="outline">
          Live
        </Label>
      ) : (
        <Label color="orange">
          Not live
          {/* The time does not fit on narrow screens. */}
          <span className="muster-wide"> since {new Date(sinceMillis).toLocaleTimeString()}</span>
        </Label>
      )}
    </span>
  );
}
