import { splitAtDifference } from "./difference";

/** A shorter value fits in a table cell. */
const LONG_CHARS_MIN = 20;

/** The width of one character and an ellipsis, with some margin. */
const CUT_CHARS_MIN = 3;

/** The text just before the difference, which stays visible. */
const CONTEXT = /.{0,6}$/su;

/**
 * A value on one line. If it is long, the part that differs from `other` is marked, and the shared
 * text is what gets cut off.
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
  const context = start.search(CONTEXT);
  return (
    <span className="muster-mono muster-compared" title={value}>
      <Shared text={start.slice(0, context)} />
      <span className="muster-context">{start.slice(context)}</span>
      <mark className="muster-mark">{difference}</mark>
      <Shared text={end} />
    </span>
  );
}

/** Shared text, which may be cut off. It keeps room for an ellipsis, or the rest would read as another value. */
function Shared({ text }: { text: string }) {
  return <span style={{ minWidth: `${Math.min(text.length, CUT_CHARS_MIN)}ch` }}>{text}</span>;
}
