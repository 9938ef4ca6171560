import { expect, test } from "vitest";
import type { Release } from "./api";
import { revisionLabel } from "./reports";

const RELEASES = [
  { release: 4, revision: 50 },
  { release: 3, revision: 30 },
] as Release[];

test.each([
  [60, "canary"],
  [50, "release 4"],
  [40, "canary after release 3"],
  [30, "release 3"],
  [10, "before release 3"],
])("revision %i is shown as %s", (revision, name) => {
  expect(revisionLabel(revision, { ofRollout: 60 }, RELEASES)).toBe(name);
});
