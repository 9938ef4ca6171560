import { Alert } from "@patternfly/react-core";
import type { ApiProblem } from "../../api/http";
import { ProblemAlert } from "../Loaded";

/** Explains why a plan could not be made or applied. */
export function PlanError({ problem }: { problem: ApiProblem }) {
  if (problem.status === 412) {
    return (
      <Alert isInline component="p" variant="warning" title="Items changed after this preview">
        Nothing was written. Review the updated preview below.
      </Alert>
    );
  }
  const problems = (problem.body.problems ?? []) as readonly {
    readonly file?: string;
    readonly item?: string;
    readonly message?: string;
  }[];
  return (
    <>
      <ProblemAlert
        problem={problem}
        {...(problem.status === 403 && { title: "This includes an item that you may not change" })}
      />
      {problems.length > 1 && (
        <ul className="plan-messages" aria-label="Invalid entries" tabIndex={0}>
          {problems.map(({ file, item, message }, index) => (
            <li key={index}>
              <code>{item ?? file}</code> {message}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

/**
 * Explains why a dry run has failed, and offers to repeat it if the server was unavailable.
 *
 * @param hasTriedToWrite whether a write has failed before, which may have been applied
 */
export function PreviewError({
  problem,
  hasTriedToWrite,
  onRetry,
}: {
  problem: ApiProblem;
  hasTriedToWrite: boolean;
  onRetry: () => void;
}) {
  const isUnavailable = problem.status === 0 || problem.status === 429 || problem.status >= 500;
  if (!isUnavailable) return <PlanError problem={problem} />;
  const title = hasTriedToWrite ? "Could not check what was published" : "Nothing was published";
  return <ProblemAlert title={title} problem={problem} onRetry={onRetry} />;
}
