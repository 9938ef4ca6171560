import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from "@patternfly/react-core";
import { useState, type ReactNode } from "react";
import { resourceIn, useCan } from "../../api/permissions";
import type { ItemId } from "../../api/items";

/** Hides secret content until the user reveals it, since others may see the screen. */
export function Secret({
  id,
  isSecret,
  action,
  children,
}: {
  id: ItemId;
  isSecret: boolean;
  /** An action that does not need the content. */
  action?: ReactNode;
  children: ReactNode;
}) {
  const [isRevealed, setRevealed] = useState(false);
  const isDenied = !useCan("reveal", resourceIn(id.namespace, "configs", id.name));
  if (!isSecret || isRevealed) return children;
  return (
    <EmptyState titleText="Secret content is hidden" headingLevel="h2" variant="sm">
      <EmptyStateBody>
        {isDenied ? "You need the reveal permission to view it." : "This item is stored encrypted."}
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {!isDenied && (
            <Button variant="secondary" onClick={() => setRevealed(true)}>
              Reveal
            </Button>
          )}
          {action}
        </EmptyStateActions>
      </EmptyStateFooter>
    </EmptyState>
  );
}
