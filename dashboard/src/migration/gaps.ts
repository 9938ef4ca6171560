import type { Bridge, Migration } from "./api";

type Coverage = Pick<Bridge, "name" | "direction" | "services"> & {
  readonly status: Pick<Bridge["status"], "state">;
};

/** Lists the reasons why a report may overstate the progress or miss consumers. */
export function gapsOf(
  { silentNodes, notKept }: Pick<Migration, "silentNodes" | "notKept">,
  bridges: readonly Coverage[],
): string[] {
  const partial = bridges.filter(
    ({ direction, services, status }) =>
      direction === "export" || !services.includes("*") || status.state !== "synced",
  );
  return [
    ...partial.map(
      ({ name }) =>
        `Instances that bridge ${name} does not import are not counted, so a service may appear as moved too early.`,
    ),
    ...(silentNodes.length > 0
      ? [`No response from ${silentNodes.join(", ")}. Some consumers may be missing.`]
      : []),
    ...(notKept > 0 ? ["Tracking limit reached. Some consumers may be missing."] : []),
  ];
}
