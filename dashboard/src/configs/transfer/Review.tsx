import { Alert, Button, Label } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { formatCount, formatNumber } from "../../ui/numbers";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import type { Step, Transfer } from "./api";
import { UnifiedDiff } from "./UnifiedDiff";

const COLORS: Readonly<Record<string, "green" | "blue" | "red">> = {
  create: "green",
  replace: "blue",
  delete: "red",
};

/** Lists the planned changes and warnings, and shows the selected item's diff. */
export function Review({ transfer }: { transfer: Transfer }) {
  const steps = useMemo(
    () => transfer.steps.filter(({ action }) => action !== "unchanged"),
    [transfer],
  );
  const [selected, setSelected] = useState<string>();
  const shown = steps.find(({ name }) => name === selected) ?? steps[0];
  const columns = useMemo<Column<Step>[]>(
    () => [
      {
        name: "Item",
        width: "minmax(8rem, 1fr)",
        cell: (step) => (
          <Button
            variant="link"
            isInline
            aria-pressed={step.name === shown?.name}
            className={step.name === shown?.name ? "config-selected" : ""}
            title={step.name}
            onClick={() => setSelected(step.name)}
          >
            {step.name}
          </Button>
        ),
      },
      {
        name: "Action",
        width: "6.5rem",
        cell: ({ action }) => (
          <Label isCompact color={COLORS[action] ?? "grey"}>
            {action}
          </Label>
        ),
      },
    ],
    [shown?.name],
  );
  return (
    <>
      <p className="config-sum" role="status">
        {[
          `${formatNumber(transfer.created)} new`,
          `${formatNumber(transfer.replaced)} replaced`,
          `${formatNumber(transfer.deleted)} deleted`,
          `${formatNumber(transfer.unchanged)} unchanged`,
        ].join(" · ")}
      </p>
      {transfer.warnings.length > 0 && (
        <Alert isInline variant="warning" component="h2" title="Review before you continue">
          {transfer.warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
        </Alert>
      )}
      {transfer.skipped.length > 0 && (
        <Alert
          isInline
          variant="info"
          component="h2"
          isExpandable
          title={`${formatCount(transfer.skipped.length, "file")} skipped`}
        >
          {transfer.skipped.map(({ file, why }) => (
            <div key={file}>
              <code>{file}</code> {why}
            </div>
          ))}
        </Alert>
      )}
      {shown && (
        <div className="config-review">
          <VirtualTable
            label="Planned changes"
            rows={steps}
            columns={columns}
            keyOf={({ name }) => name}
          />
          {shown.secret ? (
            <p className="muster-subtle">This item is stored as a secret. Its content is hidden.</p>
          ) : (
            <UnifiedDiff itemName={shown.name} text={shown.unified} />
          )}
        </div>
      )}
    </>
  );
}
