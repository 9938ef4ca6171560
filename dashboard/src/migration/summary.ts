import { formatCount, formatNumber } from "../ui/numbers";
import { formatDuration } from "../ui/time";
import type { Bridge } from "./api";

type Counts = Pick<Bridge, "type" | "direction" | "configMaps" | "secrets"> & {
  readonly status: Pick<Bridge["status"], "imported" | "exported">;
};

type Lag = Pick<Bridge, "type" | "config"> & {
  readonly status: Pick<Bridge["status"], "lagMillis">;
};

export function isRegion({ type }: Pick<Bridge, "type">): boolean {
  return type === "muster";
}

/** Counts a bridge's copies. What it exports to Kubernetes are ConfigMaps and Secrets. */
export function copiesOf({ type, direction, configMaps, secrets, status }: Counts): string {
  const writesObjects = type === "kubernetes" && (configMaps === true || secrets === true);
  return [
    ...(direction === "export" ? [] : [`${formatNumber(status.imported)} imported`]),
    ...(direction === "import" ? [] : [`${formatNumber(status.exported)} exported`]),
    ...(writesObjects ? [`${formatCount(status.exported, "object")} written`] : []),
  ].join(", ");
}

/**
 * Says how far a region's configuration is behind. The lag is an upper bound, so it is rounded up,
 * and a missing one is not shown as zero.
 */
export function lagOf({ type, config, status: { lagMillis } }: Lag): string {
  if (!isRegion({ type }) || config === undefined) return "";
  return lagMillis === undefined ? "unknown" : formatDuration(Math.ceil(lagMillis / 1000) * 1000);
}

/** Says which instances consumers lose if the bridge is deleted. */
export function lossOf({ type, status }: Counts): string {
  const other = isRegion({ type }) ? "the other region" : "the old registry";
  const here = `Consumers here lose ${formatCount(status.imported, "instance")} of`;
  return type === "kubernetes"
    ? `${here} Kubernetes.`
    : `${here} ${other}, and consumers there lose ${formatCount(status.exported, "instance")} of this cluster.`;
}
