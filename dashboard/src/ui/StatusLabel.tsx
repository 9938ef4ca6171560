import { Label } from "@patternfly/react-core";
import { statusOf, type Instance, type InstanceStatus } from "../api/instances";

const COLORS: Readonly<Record<InstanceStatus, "green" | "orange" | "red" | "blue" | "purple">> = {
  passing: "green",
  warning: "orange",
  critical: "red",
  draining: "blue",
  maintenance: "purple",
};

export function StatusLabel({ status }: { status: InstanceStatus }) {
  return (
    <Label isCompact color={COLORS[status]}>
      {status}
    </Label>
  );
}

/** Shows an instance's status, and whether mass-failure protection still serves it after expiry. */
export function InstanceStatusLabel({ instance }: { instance: Instance }) {
  return (
    <>
      <StatusLabel status={statusOf(instance)} />
      {instance.kept && (
        <span className="muster-subtle" title={`The ${instance.keptBy ?? "service"} is protected`}>
          {" "}
          still served
        </span>
      )}
    </>
  );
}
