import { expect, test } from "vitest";
import { countFirstMatches, trafficFractions, weightsForPercent } from "./traffic";
import { statusOf } from "../api/instances";

test("draining and maintenance take precedence over health", () => {
  expect(statusOf({ health: "passing", draining: true })).toBe("draining");
  expect(statusOf({ health: "critical", draining: true, maintenance: "disk" })).toBe("maintenance");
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
