/** A name in backticks, a command in single quotes, or the start of an outage. */
const MARKED = /(`[^`]+`|'muster (?:\\.|[^'\\])*'|(?<=down since )\d{4}-\d\d-\d\dT[\d:]{8}Z)/;

/** A message of the server, with its names and commands as code. One click selects a command. */
export function ServerText({ text = "" }: { text: string | undefined }) {
  return text.split(MARKED).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : part.endsWith("Z") ? (
      <time key={index} dateTime={part}>
        {new Date(part).toLocaleString()}
      </time>
    ) : (
      <code key={index} className={part.startsWith("'") ? "muster-command" : undefined}>
        {part.slice(1, -1)}
      </code>
    ),
  );
}
