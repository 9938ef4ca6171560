import { Label } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import type { ApiProblem } from "../api/http";
import { notify } from "../ui/notices";
import { formatNumber } from "../ui/numbers";
import type { Instance } from "./api";
import { statusOf, type InstanceStatus } from "./traffic";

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

/** Shows an instance's status, and whether protection keeps it in traffic. */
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

/** Shows the healthy fraction of a service. Drained instances are not drawn as failures. */
export function HealthBar({
  passing,
  drained,
  total,
}: {
  passing: number;
  drained: number;
  total: number;
}) {
  const part = (count: number) => ({ width: `${total === 0 ? 0 : (100 * count) / total}%` });
  return (
    <span className="services-health">
      <span className={total === 0 ? "services-bar services-none" : "services-bar"} aria-hidden>
        <span style={part(passing)} />
        <span className="services-out" style={part(drained)} />
      </span>
      <span className="services-number">
        {formatNumber(passing)}/{formatNumber(total)}
      </span>
      {drained > 0 && <span className="muster-subtle">{formatNumber(drained)} drained</span>}
    </span>
  );
}

/** Returns a mutation that shows its result message or its error as a toast. */
export function useAction<V = void>(action: (variables: V) => Promise<string>) {
  return useMutation<string, ApiProblem, V>({
    mutationFn: action,
    onSuccess: (message) => notify(message),
    onError: (problem) => notify(problem.message, "danger"),
  });
}
