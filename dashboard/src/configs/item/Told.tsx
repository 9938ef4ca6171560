import { When } from "../../ui/time";
import type { Release } from "./api";

const DONE: Readonly<Record<string, string>> = {
  published: "published",
  described: "metadata updated",
  "rolled-back": "rolled back",
  deleted: "deleted",
};

/** What a release did. */
export function deedOf({ action, origin }: Release): string {
  const done = DONE[action] ?? action;
  return origin === undefined ? done : `${done} to ${origin}`;
}

/** Which release it is, and all that is told of it. */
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

/** What a release did, when, and by whom. */
export function Told({ release }: { release: Release }) {
  return (
    <>
      {deedOf(release)} <When at={release.at} />
      {release.author !== "" && <> by {release.author}</>}
    </>
  );
}
