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

/** The reasons for getting no traffic that an instance's health does not show. */
const HIDDEN_REASONS: Readonly<Partial<Record<string, string>>> = {
  offline: "offline in Nacos",
  unhealthy: "unhealthy in Nacos",
  weight: "weight 0",
};

/** Shows an instance's status, and whether its traffic differs from what that suggests. */
export function InstanceStatusLabel({ instance }: { instance: Instance }) {
  const hidden = HIDDEN_REASONS[instance.traffic.reason ?? ""];
  if (hidden !== undefined) {
    return (
      <Label isCompact color={instance.traffic.reason === "unhealthy" ? "red" : "grey"}>
        out: {hidden}
      </Label>
    );
  }
  return (
    <>
      <StatusLabel status={statusOf(instance)} />
      {instance.traffic.result === "kept" && (
        <span className="muster-subtle" title={`The ${instance.keptBy ?? "service"} is protected`}>
          {" "}
          still served
        </span>
      )}
    </>
  );
}
