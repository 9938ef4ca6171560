import { Label } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import type { ApiProblem } from "../api/http";
import { notify } from "../ui/notices";
import { whole } from "../ui/numbers";
import type { Instance } from "./api";
import { standingOf, type Standing } from "./traffic";

const COLORS: Readonly<Record<Standing, "green" | "orange" | "red" | "blue" | "purple">> = {
  passing: "green",
  warning: "orange",
  critical: "red",
  draining: "blue",
  maintenance: "purple",
};

export function StandingLabel({ standing }: { standing: Standing }) {
  return (
    <Label isCompact color={COLORS[standing]}>
      {standing}
    </Label>
  );
}

/** Shows an instance's status, and whether protection keeps it in traffic. */
export function InstanceStanding({ instance }: { instance: Instance }) {
  return (
    <>
      <StandingLabel standing={standingOf(instance)} />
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
        {whole(passing)}/{whole(total)}
      </span>
      {drained > 0 && <span className="muster-subtle">{whole(drained)} drained</span>}
    </span>
  );
}

/** Returns a mutation that shows its result message or its error as a toast. */
export function useAct<V = void>(act: (what: V) => Promise<string>) {
  return useMutation<string, ApiProblem, V>({
    mutationFn: act,
    onSuccess: (said) => notify(said),
    onError: (problem) => notify(problem.message, "danger"),
  });
}
