import { Button, Progress, ProgressVariant, Title } from "@patternfly/react-core";
import { useState } from "react";
import type { ClusterStatus } from "../api/cluster";
import { Allowed } from "../ui/Allowed";
import { bytes } from "../ui/numbers";
import { useSettings } from "./api";
import { SetBudget } from "./SetBudget";

const HIGH = 0.8;

/** Shows how much of the data budget is used. */
export function Budget({ status }: { status: ClusterStatus }) {
  const [setting, setSetting] = useState(false);
  const settings = useSettings();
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
            onClick={() => setSetting(true)}
          >
            Change
          </Button>
        </Allowed>
      </div>
      <Progress
        value={Math.min(100, used * 100)}
        label={`${(used * 100).toFixed(used < 0.1 ? 1 : 0)}%`}
        aria-labelledby="budget"
        {...(used > HIGH && { variant: ProgressVariant.warning })}
      />
      <p className="muster-subtle">
        {bytes(status.dataBytes)} of {bytes(status.dataCapacityBytes)} used. At the limit, new data
        is rejected. Deletes still succeed.
      </p>
      {status.dataCapacityBytes < status.dataBudgetBytes && (
        <p className="muster-subtle">
          The smallest heap in the cluster cannot hold the budget of {bytes(status.dataBudgetBytes)}
          .
        </p>
      )}
      {setting && settings.data && (
        <SetBudget status={status} settings={settings.data} onClose={() => setSetting(false)} />
      )}
    </section>
  );
}
