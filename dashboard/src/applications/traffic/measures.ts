import type { Schemas } from "../../api/http";

export type Figures = Schemas["TrafficFigures"];
export type Point = Schemas["TrafficPoint"];

/** One row of the chart. */
export interface Measure {
  readonly name: string;
  /** Undefined if the value is unknown, which the chart shows as a gap. */
  readonly of: (figures: Figures) => number | undefined;
  readonly format: (value: number) => string;
  /** The axis reaches at least this value, so that noise does not look like an incident. */
  readonly axisMin: number;
}

const ROUNDED = new Intl.NumberFormat("en", { maximumSignificantDigits: 3, notation: "compact" });

export const FAILED: Measure = {
  name: "Failed",
  of: ({ requests, serverErrors, clientErrors }) =>
    requests === 0 ? undefined : (100 * (serverErrors + clientErrors)) / requests,
  format: (percent) => `${ROUNDED.format(percent)}%`,
  axisMin: 10,
};

export const RATE: Measure = {
  name: "Requests",
  of: ({ perSecond }) => perSecond,
  format: (rate) => `${ROUNDED.format(rate)}/s`,
  axisMin: 1,
};

export const LATENCY: Measure = {
  name: "Latency (p90)",
  of: ({ p90Millis }) => p90Millis,
  format: (millis) =>
    millis < 1000 ? `${Math.round(millis)} ms` : `${ROUNDED.format(millis / 1000)} s`,
  axisMin: 50,
};

const LOGGED_ERRORS: Measure = {
  name: "Logged errors",
  of: ({ loggedErrors }) => loggedErrors ?? 0,
  format: (count) => ROUNDED.format(count),
  axisMin: 10,
};

const FAILED_CALLS: Measure = {
  ...LOGGED_ERRORS,
  name: "Failed calls",
  of: ({ failedCalls }) => failedCalls ?? 0,
};

/** Returns the chart's rows. Failures inside the processes get one only if there were any. */
export function measuresOf(points: readonly Point[]): Measure[] {
  const inside = [LOGGED_ERRORS, FAILED_CALLS].filter((measure) =>
    points.some(({ total }) => total && measure.of(total) !== 0),
  );
  return [FAILED, ...inside, RATE, LATENCY];
}

/** The lines of each row. The last two exist only during a trial. */
export const LINES = [
  { key: "total", name: "All processes", dash: [] },
  { key: "withoutChange", name: "Without the change", dash: [5, 3] },
  { key: "withChange", name: "With the change", dash: [] },
] as const;

export function textOf(measure: Measure, figures: Figures | undefined): string {
  const value = figures && measure.of(figures);
  return value === undefined ? "–" : measure.format(value);
}

/**
 * Returns the values of each line. A trial's two lines branch off the total and join it again, so
 * that a canary which fails within one step is a spike instead of a dot.
 */
export function linesOf(measure: Measure, points: readonly Point[]): (number | null)[][] {
  const valueOf = (figures: Figures | undefined) => (figures && measure.of(figures)) ?? null;
  return LINES.map(({ key }) =>
    points.map((point, index) => {
      if (isTrial(point)) return key === "total" ? null : valueOf(point[key]);
      const neighbor = points[index - 1]?.[key] ?? points[index + 1]?.[key];
      return key === "total" || neighbor ? valueOf(point.total) : null;
    }),
  );
}

export function isTrial({ withChange, withoutChange }: Point): boolean {
  return withChange !== undefined || withoutChange !== undefined;
}
