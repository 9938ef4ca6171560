import { Title } from "@patternfly/react-core";
import { formatDuration, useNow, RelativeTime } from "../ui/time";
import type { InstanceDetail } from "./api";
import { componentName } from "./checks";
import { StatusLabel } from "../ui/StatusLabel";

/** Shows an instance's recent health changes, with their durations and reasons. */
export function HealthTimeline({ history }: { history: InstanceDetail["history"] }) {
  const now = useNow();
  if (history.length === 0) return null;
  const spans = history.map((change, index) => ({
    ...change,
    lasted: Math.max(0, (history[index + 1]?.atMillis ?? now) - change.atMillis),
  }));
  return (
    <section>
      <Title headingLevel="h3" size="md">
        Health history
      </Title>
      <div className="services-timeline" aria-hidden>
        {spans.map((span) => (
          <span
            key={span.atMillis}
            className={`services-${span.health}`}
            style={{ flexGrow: Math.max(1, span.lasted) }}
            title={`${span.health} for ${formatDuration(span.lasted)}: ${span.reason}`}
          />
        ))}
      </div>
      <ol className="services-history" reversed aria-label="Health history">
        {spans.toReversed().map((span) => (
          <li key={span.atMillis}>
            <StatusLabel status={span.health} />
            <span>
              {span.reason}{" "}
              <span className="muster-subtle">
                <RelativeTime at={span.atMillis} />, {componentName(span.component)}
              </span>
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}
