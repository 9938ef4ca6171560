import { isPublished, type Change } from "../api";
import type { Point } from "./measures";

const SPAN_MILLIS_MIN = 3 * 60_000;

/** The first and the last time of the chart, in milliseconds. */
export type Span = readonly [from: number, until: number];

interface Timed {
  readonly at: string;
}

/**
 * Dates each change by when it reached processes, newest first. A change that was published after
 * a canary did so twice, and is returned twice.
 */
export function arrivalsOf<T extends Pick<Change, "at" | "canaryAt" | "outcome">>(
  changes: readonly T[],
): T[] {
  return changes
    .flatMap((change) => {
      if (change.canaryAt === undefined) return [change];
      const canary = { ...change, at: change.canaryAt };
      return isPublished(change) ? [change, canary] : [canary];
    })
    .sort((one, other) => Date.parse(other.at) - Date.parse(one.at));
}

/** Returns the last hour without its empty beginning, but at least three minutes. */
export function spanOf(
  points: readonly Point[],
  stepMillis: number,
  changes: readonly Timed[],
): Span {
  const start = Date.parse(points[0]?.at ?? "");
  const until = start + points.length * stepMillis;
  const times = [...points.filter(({ total }) => total), ...changes]
    .map(({ at }) => Date.parse(at))
    .filter((time) => time >= start);
  return [Math.min(until - SPAN_MILLIS_MIN, ...times), until];
}

/** Returns where a time is on the axis: 0 at its start, and at most 1. */
export function positionOf({ at }: Timed, [from, until]: Span): number {
  return Math.min(1, (Date.parse(at) - from) / (until - from));
}

/**
 * Joins the changes whose marks would overlap. Each mark stands at its newest change.
 *
 * @param changes newest first
 * @param markWidth as a share of the axis
 */
export function marksOf<T extends Timed>(changes: readonly T[], span: Span, markWidth: number) {
  const marks: { newest: T; position: number; count: number }[] = [];
  for (const change of changes) {
    const position = positionOf(change, span);
    const later = marks.at(-1);
    if (later && later.position - position < markWidth) later.count++;
    else marks.push({ newest: change, position, count: 1 });
  }
  return marks;
}
