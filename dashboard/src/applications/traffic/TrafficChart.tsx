import ChangeIcon from "@patternfly/react-icons/dist/esm/icons/pencil-alt-icon";
import RollbackIcon from "@patternfly/react-icons/dist/esm/icons/undo-icon";
import { useCallback, useState } from "react";
import { Link } from "react-router";
import type { Schemas } from "../../api/http";
import { formatList } from "../../ui/numbers";
import { changeAddress, subjectOf, useRecentChanges, type Change } from "../api";
import { FailingSources } from "./FailingSources";
import { isTrial, LATENCY, LINES, measuresOf, textOf, type Measure, type Point } from "./measures";
import { MARGIN, Plot } from "./Plot";
import { arrivalsOf, marksOf, positionOf, spanOf } from "./timeAxis";
import "./traffic.css";

const MARK_PIXELS = 26;
/** The newest points are incomplete, so the current values may come from this far back. */
const CURRENT_POINTS = 4;
const TIME = new Intl.DateTimeFormat("en", { timeStyle: "medium", hourCycle: "h23" });

/** The failures, the rate and the latency on one time axis, with a mark for each change. */
export default function TrafficChart({
  namespace,
  app,
  traffic: { points, stepSeconds, processes },
}: {
  namespace: string;
  app: string;
  traffic: Schemas["ApplicationTraffic"];
}) {
  const [cursor, setCursor] = useState<number>();
  const [width, setWidth] = useState(0);
  const observeWidth = useCallback((element: HTMLDivElement) => {
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  const recent = arrivalsOf(useRecentChanges(namespace, app));
  const stepMillis = stepSeconds * 1000;
  const span = spanOf(points, stepMillis, recent);
  const changes = recent.filter((change) => positionOf(change, span) >= 0);
  const marks = marksOf(changes, span, MARK_PIXELS / (width - MARGIN.left - MARGIN.right));
  const pointed = cursor === undefined ? undefined : points[cursor];
  const current = (measure: Measure) =>
    points.slice(-CURRENT_POINTS).findLast(({ total }) => total && measure.of(total) !== undefined);

  return (
    <section className="traffic" aria-label="Requests and changes">
      <div className="application-heading">
        <h2>Requests and changes</h2>
        <span className="muster-subtle">
          {pointed ? TIME.format(Date.parse(pointed.at) + stepMillis) : "now"}
        </span>
        <span className="muster-spacer" />
        {points.some(isTrial) &&
          LINES.map(({ key, name }) => (
            <span key={key} className={`traffic-key traffic-${key}`}>
              {name}
            </span>
          ))}
      </div>
      <div className="traffic-rows">
        {measuresOf(points).map((measure) => (
          <div key={measure.name} className="traffic-row">
            <Readout measure={measure} point={pointed ?? current(measure)} />
            {width > 0 && (
              <Plot
                {...{ measure, points, stepMillis, span, width }}
                hasTimeAxis={measure === LATENCY}
                onCursor={setCursor}
              />
            )}
          </div>
        ))}
        <div ref={observeWidth} className="traffic-marks">
          <div style={MARGIN}>
            {changes.map((change, index) => (
              <span key={index} style={{ left: `${100 * positionOf(change, span)}%` }} />
            ))}
            {marks.map(({ newest, position, count }, index) => (
              <Link
                key={index}
                to={changeAddress(namespace, app, newest)}
                style={{ left: `${100 * position}%` }}
                title={describe(newest, count)}
                aria-label={describe(newest, count)}
              >
                {newest.rollback ? <RollbackIcon /> : <ChangeIcon />}
              </Link>
            ))}
          </div>
        </div>
      </div>
      <FailingSources processes={processes} />
    </section>
  );
}

function Readout({ measure, point }: { measure: Measure; point: Point | undefined }) {
  return (
    <p className="traffic-readout">
      <span className="muster-subtle">{measure.name}</span>{" "}
      {point && isTrial(point) ? (
        LINES.slice(1).map(({ key, name }) => (
          <b key={key} className={`traffic-key traffic-${key}`} title={name}>
            {textOf(measure, point[key])}
          </b>
        ))
      ) : (
        <b>{textOf(measure, point?.total)}</b>
      )}
    </p>
  );
}

function describe(
  { at, canaryAt, rollback, items, outcome, message }: Change,
  count: number,
): string {
  const subject = subjectOf(message) || formatList(items.slice(0, 3).map(({ name }) => name));
  const earlier = count > 1 ? `, and ${count - 1} earlier` : "";
  const kind = rollback ? "Rollback" : "Change";
  return `${at === canaryAt ? "Canary" : kind} at ${TIME.format(new Date(at))}: ${subject} (${outcome.replaceAll("-", " ")})${earlier}`;
}
