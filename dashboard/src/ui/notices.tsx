import { Alert, AlertActionCloseButton, AlertGroup } from "@patternfly/react-core";
import { useEffect, useSyncExternalStore } from "react";
import { createPortal } from "react-dom";
import { ServerText } from "./ServerText";

interface Notice {
  readonly id: number;
  readonly variant: "success" | "warning" | "danger" | "info";
  readonly title: string;
  readonly details: readonly string[];
}

const RETAINED_MAX = 4;
let notices: readonly Notice[] = [];
let lastId = 0;
const listeners = new Set<() => void>();

function setState(next: readonly Notice[]): void {
  notices = next;
  for (const listener of listeners) listener();
}

/** Shows a notice. A warning stays until it is closed, and a failure until the next action. */
export function notify(
  title: string,
  variant: Notice["variant"] = "success",
  details: readonly string[] = [],
): void {
  setState([...notices, { id: ++lastId, variant, title, details }].slice(-RETAINED_MAX));
}

/** Removes the failures of earlier actions. */
export function dismissFailures(): void {
  setState(notices.filter(({ variant }) => variant !== "danger"));
}

/** Renders the notices below the page, where they cover nothing. The shell mounts it once. */
export function Notices() {
  // The next user who signs in must not see them.
  useEffect(() => () => setState([]), []);
  const shown = useSyncExternalStore(
    (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    () => notices,
  );
  return createPortal(
    <AlertGroup className="muster-notices" isLiveRegion>
      {shown.map((notice) => (
        <Alert
          key={notice.id}
          isInline
          component="p"
          variant={notice.variant}
          title={notice.title}
          timeout={notice.variant === "success" || notice.variant === "info"}
          onTimeout={() => setState(notices.filter((each) => each.id !== notice.id))}
          actionClose={
            <AlertActionCloseButton
              title={notice.title}
              onClose={() => setState(notices.filter((each) => each.id !== notice.id))}
            />
          }
        >
          {notice.details.length > 0 &&
            notice.details.map((line) => (
              <p key={line}>
                <ServerText text={line} />
              </p>
            ))}
        </Alert>
      ))}
    </AlertGroup>,
    document.body,
  );
}
