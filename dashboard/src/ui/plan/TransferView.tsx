import { Alert } from "@patternfly/react-core";
import { formatCount, formatNumber } from "../numbers";
import type { Transfer } from "./api";
import { PlanView } from "./PlanView";

/** The result of a dry run: its totals, the files that it skips and its plan. */
export function TransferView({ transfer }: { transfer: Transfer }) {
  const { created, replaced, deleted, unchanged, steps, skipped, blockers } = transfer;
  const blocked = new Set(blockers.map(({ item }) => item));
  const items = steps
    .filter(({ action }) => action !== "unchanged")
    .map((step) => ({
      name: step.name,
      action: step.action,
      isBlocked: blocked.has(step.name),
      content: step,
      metadata: step.metadata,
    }));
  return (
    <>
      <p role="status">
        {formatNumber(created)} new · {formatNumber(replaced)} replaced · {formatNumber(deleted)}{" "}
        deleted · {formatNumber(unchanged)} unchanged
        {steps.some(({ canary }) => canary) && " · Starts as a canary"}
      </p>
      {skipped.length > 0 && (
        <Alert
          isInline
          variant="info"
          component="p"
          isExpandable
          title={`${formatCount(skipped.length, "file")} skipped`}
        >
          {skipped.map(({ file, why }) => (
            <div key={file}>
              <code>{file}</code> {why}
            </div>
          ))}
        </Alert>
      )}
      <PlanView plan={{ ...transfer, items }} />
    </>
  );
}
