import { Alert, AlertActionLink } from "@patternfly/react-core";
import type { ReactNode } from "react";

/** Warns of a concurrent change, which the user must acknowledge to continue. */
export function ConcurrentChange({
  action,
  onAcknowledge,
  children,
}: {
  /** The label of the link that acknowledges the change. */
  action: string;
  onAcknowledge: () => void;
  /** A description of the change. */
  children: ReactNode;
}) {
  return (
    <Alert
      isInline
      component="p"
      variant="warning"
      title="Changed by someone else"
      actionLinks={<AlertActionLink onClick={onAcknowledge}>{action}</AlertActionLink>}
    >
      {children}
    </Alert>
  );
}
