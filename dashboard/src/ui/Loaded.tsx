import { Alert, Button, Skeleton } from "@patternfly/react-core";
import type { UseQueryResult } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { ApiProblem } from "../api/http";
import { ServerText } from "./ServerText";

/** Shows the message and code of an API error. */
export function ProblemAlert({
  problem,
  title = "Request failed",
  onRetry,
}: {
  problem: ApiProblem;
  title?: string;
  onRetry?: () => void;
}) {
  return (
    <Alert
      isInline
      component="p"
      variant="danger"
      title={title}
      {...(onRetry && {
        actionLinks: (
          <Button variant="link" isInline onClick={onRetry}>
            Try again
          </Button>
        ),
      })}
    >
      <ServerText text={problem.message} /> {problem.code !== "" && <code>{problem.code}</code>}
    </Alert>
  );
}

/** Renders a query's data, a skeleton while it loads, or its error. */
export function Loaded<T>({
  query,
  children,
}: {
  query: UseQueryResult<T>;
  children: (data: T) => ReactNode;
}) {
  if (query.data !== undefined) {
    return (
      <>
        {query.isError && (
          <ProblemAlert
            title="Refresh failed. This data may be out of date."
            problem={query.error}
            onRetry={() => void query.refetch()}
          />
        )}
        {children(query.data)}
      </>
    );
  }
  if (query.isError) {
    return <ProblemAlert problem={query.error} onRetry={() => void query.refetch()} />;
  }
  return <Skeleton height="8rem" screenreaderText="Loading" />;
}
