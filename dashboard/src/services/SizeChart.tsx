import { ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { formatNumber } from "../ui/numbers";
import { RelativeTime, useNow } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import type { History } from "./api";
import { stepsOf } from "./steps";

const HOUR_MILLIS = 3_600_000;
const SPANS = [
  { key: "hour", label: "Hour", millis: HOUR_MILLIS },
  { key: "", label: "Day", millis: 24 * HOUR_MILLIS },
  { key: "week", label: "Week", millis: 7 * 24 * HOUR_MILLIS },
] as const;

/** Charts a service's serving and expected instances over time. */
export function SizeChart({ history }: { history: History }) {
  const [key, setKey] = useUrlState("span");
  const span = SPANS.find((each) => each.key === key) ?? SPANS[1];
  const steps = stepsOf(history.samples, span.millis, useNow());
  return (
    <figure className="services-chart">
      <figcaption className="muster-bar">
        <span className="services-key services-key-serving">
          {formatNumber(history.serving)} serving
        </span>
        <span className="services-key services-key-expected">
          {formatNumber(history.expected)} expected
        </span>
        <span className="muster-spacer" />
        <ToggleGroup isCompact aria-label="Time range">
          {SPANS.map((each) => (
            <ToggleGroupItem
              key={each.key}
              text={each.label}
              isSelected={each === span}
              onChange={() => setKey(each.key)}
            />
          ))}
        </ToggleGroup>
      </figcaption>
      {history.samples.length > 0 && (
        <div className="services-plot muster-subtle">
          <div className="services-scale">
            <span>{formatNumber(steps.top)}</span>
            <span>0</span>
          </div>
          <svg
            role="img"
            aria-label="Serving and expected instances over time"
            viewBox="0 0 100 100"
            preserveAspectRatio="none"
          >
            <polygon
              className="services-area-expected"
              points={`0,100 ${steps.expected} 100,100`}
            />
            <polygon className="services-area-serving" points={`0,100 ${steps.serving} 100,100`} />
            <polyline points={steps.expected} />
          </svg>
          <div className="services-times">
            <RelativeTime at={steps.fromMillis} />
            <span>now</span>
          </div>
        </div>
      )}
    </figure>
  );
}
