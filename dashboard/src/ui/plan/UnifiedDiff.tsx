const LINES_MAX = 2_000;

function kindOf(line: string): string {
  if (line.startsWith("@@")) return "place";
  if (line.startsWith("+")) return "added";
  if (line.startsWith("-")) return "removed";
  return "same";
}

/** Renders a diff in the `diff -u` format. */
export function UnifiedDiff({ itemName, text }: { itemName: string; text: string | undefined }) {
  // Skips the two header lines with the file names.
  const lines = (text ?? "").replace(/\n$/, "").split("\n").slice(2);
  return (
    <div className="plan-diff" role="region" aria-label={`Changes of ${itemName}`} tabIndex={0}>
      {lines.length === 0 ? (
        <p className="muster-subtle">
          {text === undefined
            ? "No diff is available for binary or very large changes."
            : "The text is unchanged."}
        </p>
      ) : (
        <pre>
          {lines.slice(0, LINES_MAX).map((line, index) => (
            <span key={index} className={`plan-${kindOf(line)}`}>
              {line}
              {"\n"}
            </span>
          ))}
        </pre>
      )}
      {lines.length > LINES_MAX && <p>{lines.length - LINES_MAX} more lines are not shown.</p>}
    </div>
  );
}
