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
  return (
    <>
      {!isHalted && total("processes") > 0 && (
        <p>
          In use by {formatNumber(total("using"))} of{" "}
          {formatCount(total("processes"), "process", "processes")}.
        </p>
      )}
      <Processes
        label={isHalted ? "Running the change until a restart:" : "Waiting for a restart:"}
        names={applications.flatMap((each) => each.restart)}
      />
      <Processes
        label="Running the change until Muster has restarted them:"
        names={applications.flatMap((each) => each.restarting ?? [])}
      />
    </>
  );
}

function Processes({ label, names }: { label: string; names: readonly string[] }) {
  if (names.length === 0) return null;
  return (
    <p>
      <b>{label}</b> {names.slice(0, NAMED_MAX).join(", ")}
      {names.length > NAMED_MAX && ` and ${formatNumber(names.length - NAMED_MAX)} more`}
    </p>
  );
}
