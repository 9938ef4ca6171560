import { expect, test } from "vitest";
import { formatRelative } from "./time";

const DAY = 86_400;

test.each([
  [90 * DAY - 5, "in 90 days"],
  [365 * DAY - 5, "in 365 days"],
  [DAY - 5, "in 24 hours"],
  [-1.9 * DAY, "46 hours ago"],
  [-7_000, "117 minutes ago"],
  [-61, "1 minute ago"],
])("%d seconds from now is %s", (seconds, text) => {
  expect(formatRelative(seconds * 1000, 0)).toBe(text);
});
