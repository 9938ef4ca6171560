import type { RolloutSummary } from "../../api/rollouts";
import type { Schemas } from "../../api/http";
import { formatCount, formatNumber } from "../numbers";

const NAMED_MAX = 10;

/** Says how many processes use a rollout's change, and which ones need a restart. */
export function ChangeUse({
  rollout,
  applications,
}: {
  rollout: RolloutSummary;
  applications: readonly Schemas["CanaryApplication"][];
}) {
  const isHalted = rollout.state === "halted";
  const total = (field: "processes" | "using") =>
    applications.reduce((sum, each) => sum + each[field], 0);
  const restart = applications.flatMap((each) => each.restart);
  return (
    <>
      {!isHalted && total("processes") > 0 && (
        <p>
          In use by {formatNumber(total("using"))} of{" "}
          {formatCount(total("processes"), "process", "processes")}.
        </p>
      )}
      {restart.length > 0 && (
        <p>
          <b>{isHalted ? "Running the change until a restart:" : "Waiting for a restart:"}</b>{" "}
          {restart.slice(0, NAMED_MAX).join(", ")}
          {restart.length > NAMED_MAX && ` and ${formatNumber(restart.length - NAMED_MAX)} more`}
        </p>
      )}
    </>
  );
}
