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
