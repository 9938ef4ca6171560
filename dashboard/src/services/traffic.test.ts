import { expect, test } from "vitest";
import {
  countFirstMatches,
  isListed,
  servingIds,
  trafficFractions,
  weightsForPercent,
} from "./traffic";
import { statusOf, type Instance } from "../api/instances";

test("draining and maintenance take precedence over health", () => {
  expect(statusOf({ health: "passing", draining: true })).toBe("draining");
  expect(statusOf({ health: "critical", draining: true, maintenance: "disk" })).toBe("maintenance");
});

const INSTANCES = [
  { id: "serving", traffic: { result: "serving" } },
  { id: "kept", health: "critical", kept: true, traffic: { result: "kept" } },
  { id: "warning", health: "warning", traffic: { result: "warning" } },
  { id: "offline", traffic: { result: "out", reason: "offline" } },
  { id: "weightless", traffic: { result: "out", reason: "weight" } },
  { id: "remote", remote: true, traffic: { result: "serving" } },
].map((fields) => ({ health: "passing", ...fields }) as Instance);

test("only this region's serving and kept instances take calls", () => {
  expect(servingIds(INSTANCES)).toEqual(["serving", "kept"]);
});

test("a weight rule can give traffic to an instance that is out only for its weight", () => {
  const ids = INSTANCES.filter(isListed).map(({ id }) => id);
  expect(ids).toEqual(["serving", "kept", "weightless", "remote"]);
});

test("an instance counts for the first selector that matches it", () => {
  expect(countFirstMatches([new Set(["a"]), new Set(["a", "b", "c"]), new Set(["c"])])).toEqual([
    1, 2, 0,
  ]);
});

test("converts a traffic percentage to weights for any instance counts", () => {
  expect(weightsForPercent(10, [3, 3])).toEqual([1, 9]);
  expect(weightsForPercent(0, [1, 5])).toEqual([0, 1]);
  for (const counts of [
    [2, 30],
    [1, 7],
    [999, 4000],
  ] as const) {
    const [blue, green] = weightsForPercent(10, counts);
    const [share] = trafficFractions(
      [
        { where: "blue", weight: blue },
        { where: "green", weight: green },
      ],
      counts,
    );
    expect(share).toBeCloseTo(0.1, 2);
    expect(Math.max(blue, green)).toBeLessThanOrEqual(10_000);
  }
});
