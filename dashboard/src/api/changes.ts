import type { Schemas } from "./http";

/** A configuration change, as listed by `GET /changes` across namespaces. */
export type ConfigChange = Schemas["RecentChange"];

type Release = Pick<Schemas["ReleaseSummary"], "action" | "release" | "origin">;

/** Describes a release's action, such as "created" or "rolled back to release 3". */
export function describeRelease(change: Release): string {
  const action = describeAction(change);
  return change.action === "rolled-back" ? `${action} to release ${change.origin ?? "?"}` : action;
}

/** Describes the action without a release number, for lists that are numbered by revision. */
export function describeAction(change: Release): string {
  switch (change.action) {
    case "published":
      return change.release === 1 ? "created" : "published";
    case "rolled-back":
      return "rolled back";
    case "described":
      return "metadata updated";
    default:
      return change.action;
  }
}
