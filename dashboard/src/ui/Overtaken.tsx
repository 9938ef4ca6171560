import { Alert, AlertActionLink } from "@patternfly/react-core";
import type { ReactNode } from "react";

/** What somebody else did while a dialog was open: it goes on only in view of that. */
export function Overtaken({
  action,
  onSeen,
  children,
}: {
  /** How to go on. */
  action: string;
  onSeen: () => void;
  /** What they did. */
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
