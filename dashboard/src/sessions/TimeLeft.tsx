import { Label } from "@patternfly/react-core";
import { duration } from "../ui/time";
import type { Session } from "./api";

/** A session that is kept alive renews long before its time is over. */
const LATE_SHARE = 1 / 3;

/** How long a session lives on if it is not heard of; only the leader knows. */
export function TimeLeft({ session }: { session: Session }) {
  if (session.millisLeft === undefined) {
    return (
      <span className="muster-subtle" title="Available on the leader only">
        –
      </span>
    );
  }
  const left = duration(session.millisLeft);
  const late = session.millisLeft < session.ttlSeconds * 1000 * LATE_SHARE;
  return late ? (
    <Label isCompact color="orange" title="No heartbeat for most of the TTL">
      {left}
    </Label>
  ) : (
    left
  );
}
