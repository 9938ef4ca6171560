/** JSON up to this length is shown on one line. */
const LINE_MAX = 72;

/** Shows client-supplied JSON data. */
export function Json({ value }: { value: unknown }) {
  const line = JSON.stringify(value);
  return (
    <pre className="coordination-json" tabIndex={0} aria-label="Data">
      {line.length > LINE_MAX ? JSON.stringify(value, null, 2) : line}
    </pre>
  );
}
