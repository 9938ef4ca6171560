import { Label } from "@patternfly/react-core";
import { Link } from "react-router";
import { rolloutAddress } from "../ui/addresses";
import { formatCount, formatNumber } from "../ui/numbers";
import { useRollouts, type RolloutSummary } from "../api/rollouts";
import { prefixOf } from "./names";

/** A label with a rollout's state and percentage. */
export function RolloutState({
  rollout,
  prefix = "",
}: {
  rollout: RolloutSummary;
  /** Text before the state, for places where the context does not mention a rollout. */
  prefix?: string;
}) {
  const { state, percent, where } = rollout;
  const isByPercentage = where === "" && (percent > 0 || explicitTargets(rollout).length === 0);
  const audience = isByPercentage ? `${percent}%` : "targeted";
  const isCompact = prefix !== "";
  if (state === "halted") {
    return (
      <Label color="red" isCompact={isCompact}>
        {prefix}halted
      </Label>
    );
  }
  const hold = rollout.waiting ? "waiting" : state === "paused" ? state : undefined;
  return (
    <Label color={hold ? "orange" : "blue"} isCompact={isCompact}>
      {prefix}
      {hold ? `${hold} (${audience})` : audience}
    </Label>
  );
}

/** Returns the client names and addresses that receive the canary regardless of the percentage. */
function explicitTargets({ clients, addresses }: RolloutSummary): readonly string[] {
  return [...clients, ...addresses];
}

/** Links to an item's rollout, if it has one. */
export function RolloutLink({ namespace, name }: { namespace: string; name: string }) {
  const rollout = useRollouts(namespace)?.get(name);
  return (
    rollout && (
      <Link className="config-rollout" to={rolloutAddress(namespace, name, rollout.request)}>
        <RolloutState rollout={rollout} prefix="rollout " />
      </Link>
    )
  );
}

/** Counts the rollouts inside a collapsed folder. */
export function FolderRollouts({ namespace, folder }: { namespace: string; folder: string }) {
  const items = [...(useRollouts(namespace)?.values() ?? [])].filter(({ name }) =>
    name.startsWith(prefixOf(folder)),
  );
  // The items of one change request share a rollout.
  const inside = [...new Map(items.map((each) => [each.request ?? each.name, each])).values()];
  if (inside.length === 0) return null;
  const halted = inside.filter(({ state }) => state === "halted").length;
  return (
    <Label className="config-rollout" color={halted > 0 ? "red" : "blue"} isCompact>
      {formatCount(inside.length, "rollout")}
      {halted > 0 && `, ${formatNumber(halted)} halted`}
    </Label>
  );
}
