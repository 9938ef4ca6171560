import { Label } from "@patternfly/react-core";
import { formatDuration } from "../ui/time";
import type { Session } from "./api";

/** A healthy client renews its session long before only this fraction of the TTL is left. */
const LATE_FRACTION = 1 / 3;

/** Shows the time until a session expires without a heartbeat. Only the leader knows it. */
export function TimeLeft({ session }: { session: Session }) {
  if (session.millisLeft === undefined) {
    return (
      <span className="muster-subtle" title="Available on the leader only">
        –
      </span>
    );
  }
  const left = formatDuration(session.millisLeft);
  const late = session.millisLeft < session.ttlSeconds * 1000 * LATE_FRACTION;
  return late ? (
    <Label isCompact color="orange" title="No heartbeat for most of the TTL">
      {left}
    </Label>
  ) : (
    left
  );
}
