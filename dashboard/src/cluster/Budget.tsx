import { Button, Progress, ProgressVariant, Title } from "@patternfly/react-core";
import { useState } from "react";
import type { ClusterStatus } from "../api/cluster";
import { Allowed } from "../ui/Allowed";
import { formatBytes } from "../ui/numbers";
import { useSettings } from "./api";
import { SetBudget } from "./SetBudget";
import { useHasProblem } from "../api/problems";

/** Shows how much of the data budget, the cluster-wide storage quota, is used. */
export function Budget({ status }: { status: ClusterStatus }) {
  const [isEditing, setEditing] = useState(false);
  const settings = useSettings();
  const isNearLimit = useHasProblem("data-near-limit");
  const used = status.dataBytes / status.dataCapacityBytes;
  return (
    <section>
      <div className="cluster-title">
        <Title headingLevel="h2" size="lg" id="budget">
          Data budget
        </Title>
        <Allowed verb="admin" on="/cluster">
          <Button
            variant="link"
            isInline
            isDisabled={settings.data === undefined}
            onClick={() => setEditing(true)}
          >
            Change
          </Button>
        </Allowed>
      </div>
      <Progress
        value={Math.min(100, used * 100)}
        label={`${(used * 100).toFixed(used < 0.1 ? 1 : 0)}%`}
        aria-labelledby="budget"
        {...(isNearLimit && { variant: ProgressVariant.warning })}
      />
      <p className="muster-subtle">
        {formatBytes(status.dataBytes)} of {formatBytes(status.dataCapacityBytes)} used. At the
        limit, new data is rejected. Deletes still succeed.
      </p>
      {status.dataCapacityBytes < status.dataBudgetBytes && (
        <p className="muster-subtle">
          The smallest heap in the cluster sets this limit. With larger heaps, it rises to the
          budget of {formatBytes(status.dataBudgetBytes)}.
        </p>
      )}
      {isEditing && settings.data && (
        <SetBudget status={status} settings={settings.data} onClose={() => setEditing(false)} />
      )}
    </section>
  );
}
