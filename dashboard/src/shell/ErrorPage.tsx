import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from "@patternfly/react-core";
import { useState } from "react";
import { Link, useRouteError } from "react-router";
import { isChunkLoadError } from "../ui/chunkErrors";
import { mayReload, Reload } from "./Reload";

/** Shows "not found" or a page's error. */
export function ErrorPage() {
  // The router returns null if there is no error.
  const failure = useRouteError() ?? undefined;
  const [reloads] = useState(() => isChunkLoadError(failure) && mayReload());
  if (reloads) return <Reload />;
  return (
    <EmptyState
      titleText={failure === undefined ? "Page not found" : "This page failed to load"}
      headingLevel="h1"
    >
      <EmptyStateBody>
        {failure instanceof Error ? failure.message : "The link may be incorrect or out of date."}
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {failure !== undefined && (
            // A server upgrade may have replaced the page's code.
            <Button variant="secondary" onClick={() => location.reload()}>
              Reload
            </Button>
          )}
          <Button component={(properties) => <Link {...properties} to="/" />}>
            Go to overview
          </Button>
        </EmptyStateActions>
      </EmptyStateFooter>
    </EmptyState>
  );
}
