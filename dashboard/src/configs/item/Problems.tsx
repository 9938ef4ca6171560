import { Alert, Button } from "@patternfly/react-core";
import type { Problem } from "./api";

const SHOWN_MAX = 50;

/** Lists the server's validation errors, each with a link to its line. */
export function Problems({
  problems,
  onPick,
}: {
  problems: readonly Problem[];
  onPick: (problem: Problem) => void;
}) {
  if (problems.length === 0) return null;
  return (
    <Alert
      isInline
      component="p"
      variant="danger"
      className="item-problems"
      title="Validation failed"
    >
      <ul>
        {problems.slice(0, SHOWN_MAX).map((problem, index) => (
          <li key={index}>
            {problem.line !== undefined && (
              <Button variant="link" isInline onClick={() => onPick(problem)}>
                Line {problem.line}
              </Button>
            )}{" "}
            {problem.message}{" "}
            {problem.schema !== undefined && (
              <span className="muster-subtle">
                {problem.pointer} (schema: {problem.schema})
              </span>
            )}
          </li>
        ))}
      </ul>
      {problems.length > SHOWN_MAX && <>and {problems.length - SHOWN_MAX} more</>}
    </Alert>
  );
}
