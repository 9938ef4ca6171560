/** A name in backticks, or a command in single quotes. */
const CODE = /(`[^`]+`|'muster (?:\\.|[^'\\])*')/;

/** A message of the server, with its names and commands as code. One click selects a command. */
export function ServerText({ text = "" }: { text: string | undefined }) {
  return text.split(CODE).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <code key={index} className={part.startsWith("'") ? "muster-command" : undefined}>
        {part.slice(1, -1)}
      </code>
    ),
  );
}
