import { expect, test } from "vitest";
import { stepsOf } from "./steps";

const SAMPLES = [
  { atMillis: 0, serving: 8, expected: 8 },
  { atMillis: 10_000, serving: 4, expected: 4 },
  { atMillis: 80_000, serving: 1, expected: 4 },
];

test("a count from before the range holds at its start, and older ones set no scale", () => {
  expect(stepsOf(SAMPLES, 40_000, 100_000)).toEqual({
    fromMillis: 60_000,
    top: 4,
    serving: "0,0 50,0 50,75 100,75",
    expected: "0,0 50,0 50,0 100,0",
  });
});

test("a chart starts no earlier than the history", () => {
  expect(stepsOf(SAMPLES, 3_600_000, 100_000).fromMillis).toBe(0);
});
