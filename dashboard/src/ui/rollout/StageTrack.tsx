import { ProgressStep, ProgressStepper } from "@patternfly/react-core";
import { useId } from "react";
import { RelativeTime, useNow } from "../time";
import type { Stage } from "./stages";

const VARIANTS = {
  done: "success",
  current: "info",
  pending: "pending",
  warning: "warning",
  failed: "danger",
} as const;

/** Shows how far a change has come. A stage that is overdue shows no time. */
export function StageTrack({ stages }: { stages: readonly Stage[] }) {
  const id = useId();
  const nowMillis = useNow();
  return (
    <ProgressStepper aria-label="Stages">
      {stages.map(({ name, status, note, at }, index) => (
        <ProgressStep
          key={name}
          id={`${id}-${index}`}
          titleId={`${id}-${index}-title`}
          aria-label={`${name}: ${status}`}
          variant={VARIANTS[status]}
          isCurrent={status === "current"}
          description={
            at === undefined || (status === "pending" && Date.parse(at) <= nowMillis) ? (
              note
            ) : (
              <RelativeTime at={at} />
            )
          }
        >
          {name}
        </ProgressStep>
      ))}
    </ProgressStepper>
  );
}
