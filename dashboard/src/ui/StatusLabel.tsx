import { Label } from "@patternfly/react-core";
import { statusOf, type Instance } from "../api/instances";

const COLORS = {
  passing: "green",
  warning: "orange",
  critical: "red",
  draining: "blue",
  maintenance: "purple",
  pending: "grey",
  unchecked: "orange",
} as const;

export function StatusLabel({ status }: { status: keyof typeof COLORS }) {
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
  const status = statusOf(instance);
  const isPresumed = status === "passing" && instance.unchecked !== undefined;
  return (
    <>
      <StatusLabel status={isPresumed ? "unchecked" : status} />
      {instance.traffic.result === "kept" && (
        <span className="muster-subtle" title={`The ${instance.keptBy ?? "service"} is protected`}>
          {" "}
          still served
        </span>
      )}
    </>
  );
}
