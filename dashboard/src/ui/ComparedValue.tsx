import { splitAtDifference } from "./difference";

/** A shorter value fits in a table cell. */
const LONG_CHARS_MIN = 20;

/** Room for an ellipsis and a few characters of the shared text on each side of the difference. */
const CONTEXT_CHARS = 6;

/** Returns how many characters a cell needs to show a value's whole difference from another. */
export function comparedChars(value: string, other: string): number {
  return Math.min(value.length, splitAtDifference(value, other)[1].length + 2 * CONTEXT_CHARS);
}

/**
 * A value on one line. If it is long, the part that differs from `other` is marked, and the shared
 * text is cut off at the value's two ends.
 */
export function ComparedValue({ value, other }: { value: string; other: string | undefined }) {
  if (other === undefined || other === value || value.length < LONG_CHARS_MIN) {
    return (
      <span className="muster-mono" title={value}>
        {value}
      </span>
    );
  }
  const [start, difference, end] = splitAtDifference(value, other).map((part) =>
    part.replace(/\r?\n/g, "↵"),
  ) as [string, string, string];
  const room = (text: string) => Math.min(text.length, CONTEXT_CHARS - 1);
  return (
    <span className="muster-mono muster-compared" title={value}>
      <span className="muster-start" style={{ minWidth: `${room(start)}ch` }}>
        <bdi dir="ltr">{start}</bdi>
      </span>
      <mark
        className="muster-mark"
        style={{ maxWidth: `calc(100% - ${room(start) + room(end)}ch)` }}
      >
        {difference}
      </mark>
      <span style={{ minWidth: `${room(end)}ch` }}>{end}</span>
    </span>
  );
}
