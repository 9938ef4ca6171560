import { Loaded } from "../ui/Loaded";
import type { ConfigChange } from "../api/changes";
import { useDiff } from "./api";

const LINE_CLASSES = {
  "+": "events-added",
  "-": "events-removed",
  "@": "muster-subtle",
  "\\": "muster-subtle",
} as const;

/** Shows the diff of a release against the previous one. */
export function Diff({ change }: { change: ConfigChange }) {
  const diff = useDiff(change);
  return (
    <Loaded query={diff}>
      {({ unified, same }) =>
        unified === undefined || unified === "" ? (
          <p className="muster-subtle">
            {same ? "No content changes." : "Binary content cannot be compared."}
          </p>
        ) : (
          <pre className="events-diff" tabIndex={0} aria-label="Diff">
            {linesOf(unified).map((line, index) => (
              <span
                key={index}
                className={LINE_CLASSES[line.charAt(0) as keyof typeof LINE_CLASSES]}
              >
                {line}
                {"\n"}
              </span>
            ))}
          </pre>
        )
      }
    </Loaded>
  );
}

/** Splits a unified diff into lines, without its file name header. */
function linesOf(unified: string): string[] {
  return unified
    .replace(/^--- .*\n\+\+\+ .*\n/, "")
    .replace(/\n$/, "")
    .split("\n");
}
