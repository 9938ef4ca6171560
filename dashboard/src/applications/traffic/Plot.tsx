import { useEffect, useRef } from "react";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { LINES, linesOf, type Measure, type Point } from "./measures";
import type { Span } from "./timeAxis";

/** The pixels on both sides of the lines. */
export const MARGIN = { left: 56, right: 16 };

const HEIGHT = 60;
const TIME_AXIS_HEIGHT = 20;
const MINUTE = new Intl.DateTimeFormat("en", { timeStyle: "short", hourCycle: "h23" });

interface Props {
  readonly measure: Measure;
  readonly points: readonly Point[];
  readonly stepMillis: number;
  readonly span: Span;
  readonly width: number;
  readonly hasTimeAxis: boolean;
  /** Gets the index of the point under the cursor. Must be stable. */
  readonly onCursor: (index: number | undefined) => void;
}

/** Draws the lines of one measure. All plots share their cursor. */
export function Plot({
  measure,
  points,
  stepMillis,
  span: [from, until],
  width,
  hasTimeAxis,
  onCursor,
}: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);

  useEffect(() => {
    if (host.current === null) return;
    const created = new uPlot(
      optionsOf(host.current, measure, hasTimeAxis, onCursor),
      undefined,
      host.current,
    );
    plot.current = created;
    // A canvas does not follow the theme's colors by itself.
    const theme = new MutationObserver(() => created.redraw(false));
    theme.observe(document.documentElement, { attributeFilter: ["class"] });
    return () => {
      theme.disconnect();
      created.destroy();
    };
  }, [measure, hasTimeAxis, onCursor]);

  useEffect(() => {
    // A point stands at the end of its step, so that no effect appears before its cause.
    const times = points.map(({ at }) => Date.parse(at) + stepMillis);
    plot.current?.setSize({ width, height: plot.current.height });
    plot.current?.setData([times, ...linesOf(measure, points)]);
    plot.current?.setScale("x", { min: from, max: until });
  }, [measure, points, stepMillis, from, until, width]);

  return <div ref={host} role="img" aria-label={`${measure.name} over time`} />;
}

function optionsOf(
  host: HTMLElement,
  { format, axisMin }: Measure,
  hasTimeAxis: boolean,
  onCursor: Props["onCursor"],
): uPlot.Options {
  const style = getComputedStyle(host);
  const color = (name: string) => () => style.getPropertyValue(name);
  const axis = {
    font: `12px ${style.fontFamily}`,
    stroke: color("--muster-subtle"),
    ticks: { show: false },
  };
  return {
    width: host.clientWidth,
    height: HEIGHT + (hasTimeAxis ? TIME_AXIS_HEIGHT : 0),
    ms: 1,
    padding: [8, MARGIN.right, hasTimeAxis ? 0 : 8, 0],
    legend: { show: false },
    cursor: {
      y: false,
      drag: { x: false },
      sync: { key: "traffic" },
      bind: { dblclick: () => null },
    },
    hooks: { setCursor: [({ cursor }) => onCursor(cursor.idx ?? undefined)] },
    scales: { y: { range: (_plot, _min, max) => [0, Math.ceil(Math.max(max, axisMin))] } },
    axes: [
      {
        ...axis,
        show: hasTimeAxis,
        size: TIME_AXIS_HEIGHT + 8,
        grid: { show: false },
        incrs: [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
        space: 60,
        values: (_, times) => times.map((time) => MINUTE.format(time)),
      },
      {
        ...axis,
        size: MARGIN.left,
        grid: { stroke: color("--muster-line"), width: 1 },
        splits: (_plot, _axis, min, max) => [min, max],
        values: (_, values) => values.map(format),
      },
    ],
    series: [
      {},
      ...LINES.map(({ key, dash }) => ({
        stroke: color(`--traffic-${key}`),
        width: 2,
        dash: [...dash],
        // Without a dot, a value between two gaps would be invisible.
        points: { show: true, size: 3, fill: color(`--traffic-${key}`) },
      })),
    ],
  };
}
