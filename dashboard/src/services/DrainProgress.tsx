import { Alert, Progress } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { useDrain, type Drain, type Subscribers } from "./api";
import type { ServiceName } from "../api/instances";
import { SubscriberName } from "./SubscriberName";
import { subscriberKey } from "./traffic";

const SHOWN_MAX = 20;

/**
 * Shows which subscribers have confirmed that they saw the drain, and which other clients may still
 * have the instance. It is safe to stop once none is left, provided that another instance serves.
 */
export function DrainProgress({ name, id }: { name: ServiceName; id: string }) {
  const query = useDrain(name, id);

  return (
    <Loaded query={query}>
      {({ drain, all }) => (drain.draining ? <Confirmations drain={drain} all={all} /> : null)}
    </Loaded>
  );
}

function Confirmations({ drain, all }: { drain: Drain; all: Subscribers }) {
  const missing = drain.unconfirmedTotal ?? 0;
  const unconfirmed = drain.unconfirmed ?? [];
  // Clients that only read are not in the list of subscribers.
  const readers = unconfirmed.filter(({ kind }) => kind === "read").length;
  const total = Math.max(all.total + readers, missing);
  if (drain.drained) {
    const isSafe = drain.warnings === undefined;
    return (
      <Alert
        component="p"
        isInline
        variant={isSafe ? "success" : "warning"}
        title={isSafe ? "Drained: safe to stop" : "Drained, but no other instance serves"}
      >
        {total === 0
          ? "This service has no subscribers, and no recent reader has the instance."
          : `${total === 1 ? "The only subscriber has" : `All ${formatNumber(total)} subscribers have`} confirmed the drain.`}
      </Alert>
    );
  }
  const waiting = new Set(unconfirmed.map(subscriberKey));
  const confirmed = all.subscribers.filter((each) => !waiting.has(subscriberKey(each)));
  return (
    <div className="services-drain" role="group" aria-label="Drain progress">
      <Progress
        size="sm"
        title="Draining: subscribers may still send traffic to this instance"
        value={total - missing}
        max={Math.max(1, total)}
        label={`${formatNumber(total - missing)} of ${formatNumber(total)}`}
        valueText={`${formatNumber(total - missing)} of ${formatCount(total, "subscriber")} confirmed`}
      />
      <ul>
        {unconfirmed.slice(0, SHOWN_MAX).map((each) => (
          <li key={subscriberKey(each)}>
            <span className="services-waiting">waiting for</span>{" "}
            <SubscriberName subscriber={each} />
            {each.kind === "read" && ` (${each.query}, last read ${each.heardSecondsAgo} s ago)`}
          </li>
        ))}
        {missing > SHOWN_MAX && <li>and {formatNumber(missing - SHOWN_MAX)} more</li>}
        {confirmed.slice(0, SHOWN_MAX).map((each) => (
          <li key={subscriberKey(each)}>
            <span className="services-confirmed">confirmed</span>{" "}
            <SubscriberName subscriber={each} />
          </li>
        ))}
      </ul>
      <MissingSubscribers silentNodes={drain.silentNodes ?? []} notKept={drain.notKept ?? 0} />
    </div>
  );
}

/** Warns that the subscriber list may be incomplete, which keeps a drain from completing. */
export function MissingSubscribers({
  silentNodes,
  notKept,
}: {
  silentNodes: readonly string[];
  notKept: number;
}) {
  return (
    <>
      {silentNodes.length > 0 && (
        <Alert
          component="p"
          isInline
          isPlain
          variant="warning"
          title={`Subscribers on ${silentNodes.join(", ")} may be missing (node unreachable or started less than a minute ago)`}
        />
      )}
      {notKept > 0 && (
        <Alert
          component="p"
          isInline
          isPlain
          variant="warning"
          title={`${formatCount(notKept, "subscriber")} not tracked: the tracking limit was reached`}
        />
      )}
    </>
  );
}
