import { Alert, AlertActionLink } from "@patternfly/react-core";
import type { ReactNode } from "react";

/** Warns of a concurrent change, which the user must acknowledge to continue. */
export function Overtaken({
  action,
  onSeen,
  children,
}: {
  /** The label of the link that acknowledges the change. */
  action: string;
  onSeen: () => void;
  /** A description of the change. */
  children: ReactNode;
}) {
  return (
    <Alert
      isInline
      component="p"
      variant="warning"
      title="Changed by someone else"
      actionLinks={<AlertActionLink onClick={onSeen}>{action}</AlertActionLink>}
    >
      {children}
    </Alert>
  );
}
