import { expect, test } from "vitest";
import { verdictOf } from "./compare";
import { inUnit, toBytes } from "./units";

function digests(...reported: readonly (readonly [applied: number, sha256: string] | null)[]) {
  const nodes = reported.map((digest, index) => ({
    name: `n${index + 1}`,
    version: "1.0.0",
    startedMillis: 0,
    ready: true,
    appliedPosition: 7,
    logBytes: 1,
    snapshotBytes: 0,
    ...(digest && { digest: { applied: digest[0], sha256: digest[1] } }),
  }));
  return { nodes, silentNodes: [] };
}

test("digests are compared at the same position only", () => {
  expect(verdictOf(digests([7, "a"], [7, "a"], [7, "a"]))).toBe("agree");
  expect(verdictOf(digests([7, "a"], [7, "a"], [7, "b"]))).toBe("differ");
  expect(verdictOf(digests([7, "a"], [8, "b"], [7, "a"]))).toBe("other positions");
  expect(verdictOf(digests([7, "a"], [8, "b"], [7, "c"]))).toBe("differ");
  expect(verdictOf(digests([7, "a"], null))).toBe("alone");
});

test("converts a budget to and from the best-fitting unit", () => {
  expect(inUnit(2 ** 30)).toEqual({ amount: 1, unit: "GiB" });
  expect(inUnit(1.5 * 2 ** 20)).toEqual({ amount: 1.5, unit: "MiB" });
  expect(toBytes("1.5", "GiB")).toBe(1_610_612_736);
  expect(toBytes("0.5", "MiB")).toBeUndefined();
  expect(toBytes("2", "TiB")).toBeUndefined();
  expect(toBytes("", "GiB")).toBeUndefined();
  expect(toBytes("much", "GiB")).toBeUndefined();
});
