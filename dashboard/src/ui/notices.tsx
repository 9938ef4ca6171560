import { Alert, AlertActionCloseButton, AlertGroup } from "@patternfly/react-core";
import { useSyncExternalStore } from "react";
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

/** Shows a toast notification. */
export function notify(
  title: string,
  variant: Notice["variant"] = "success",
  details: readonly string[] = [],
): void {
  setState([...notices, { id: ++lastId, variant, title, details }].slice(-RETAINED_MAX));
}

/** Renders the toasts of {@link notify}. The shell mounts it once. */
export function Notices() {
  const shown = useSyncExternalStore(
    (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    () => notices,
  );
  return (
    <AlertGroup isToast isLiveRegion>
      {shown.map((notice) => (
        <Alert
          key={notice.id}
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
    </AlertGroup>
  );
}
