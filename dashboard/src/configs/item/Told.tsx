import { When } from "../../ui/time";
import type { Release } from "./api";

const DONE: Readonly<Record<string, string>> = {
  published: "published",
  described: "metadata updated",
  "rolled-back": "rolled back",
  deleted: "deleted",
};

/** Describes a release's action, such as "rolled back to 3". */
export function deedOf({ action, origin }: Release): string {
  const done = DONE[action] ?? action;
  return origin === undefined ? done : `${done} to ${origin}`;
}

/** Shows a release's number, action, time, author and message. */
export function Named({ release }: { release: Release }) {
  return (
    <>
      Release {release.release}: <Told release={release} />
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
export function Told({ release }: { release: Release }) {
  return (
    <>
      {deedOf(release)} <When at={release.at} />
      {release.author !== "" && <> by {release.author}</>}
    </>
  );
}
