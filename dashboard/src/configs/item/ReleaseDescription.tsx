import { RelativeTime } from "../../ui/time";
import type { Release } from "./api";

const ACTION_LABELS: Readonly<Record<string, string>> = {
  published: "published",
  described: "metadata updated",
  "rolled-back": "rolled back",
  deleted: "deleted",
};

/** Describes a release's action, such as "rolled back to 3". */
export function actionLabel({ action, origin, renamedFrom, renamedTo }: Release): string {
  if (origin === undefined && (renamedFrom ?? renamedTo) !== undefined) return "renamed";
  const label = ACTION_LABELS[action] ?? action;
  return origin === undefined ? label : `${label} to ${origin}`;
}

/** Shows a release's number, action, time, author and message. */
export function ReleaseDescription({ release }: { release: Release }) {
  return (
    <>
      Release {release.release}: <ReleaseByline release={release} />
      {release.message !== "" && (
        <>
          , “<span className="muster-message">{release.message}</span>”
        </>
      )}
      .
    </>
  );
}

/** Shows a release's action, time and author. */
export function ReleaseByline({ release }: { release: Release }) {
  return (
    <>
      {actionLabel(release)} <RelativeTime at={release.at} />
      {release.author !== "" && <> by {release.author}</>}
    </>
  );
}
