import { Label } from "@patternfly/react-core";
import { useSyncExternalStore } from "react";
import { hasNoGrants, useMe } from "../api/me";
import { useLiveStream } from "../ui/live";

/** Shows whether the page is receiving live updates, and if not, since when. */
export function LiveBadge() {
  const stream = useLiveStream();
  const liveness = useSyncExternalStore(
    (listener) => stream.subscribe({ liveness: listener }),
    () => stream.liveness,
  );
  const me = useMe().data;
  return (
    <span role="status">
      {hasNoGrants(me) ? (
        <Label>No rights</Label>
      ) : liveness.live ? (
        <Label color="green" variant="outline">
          Live
        </Label>
      ) : (
        <Label color="orange">
          Not live
          {/* The time does not fit on narrow screens. */}
          <span className="muster-wide">
            {" "}
            since {new Date(liveness.sinceMillis).toLocaleTimeString()}
          </span>
        </Label>
      )}
    </span>
  );
}
