import { expect, test } from "vitest";
import { gapsOf } from "./gaps";

const complete = { silentNodes: [], notKept: 0 };
const bridge = { name: "old", direction: "both", services: ["*"], status: { state: "synced" } };

test("warns when a bridge may not import every instance", () => {
  expect(gapsOf(complete, [bridge])).toEqual([]);
  for (const change of [
    { direction: "export" },
    { services: ["cart"] },
    { status: { state: "failing" } },
    { status: { state: "incomplete" } },
  ]) {
    expect(gapsOf(complete, [{ ...bridge, ...change }])).toHaveLength(1);
  }
});

test("warns when consumers may be missing", () => {
  expect(gapsOf({ silentNodes: ["n2"], notKept: 1 }, [])).toHaveLength(2);
});
