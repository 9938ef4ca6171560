import { expect, test } from "vitest";
import { stagesOf } from "./stages";

const STEPS = "5:10m,25:1h,100";
const REQUEST = { state: "published", approvals: [], created: "2026-01-01T00:00:00Z" };

function describe(...input: Parameters<typeof stagesOf>): string[] {
  return stagesOf(...input).map(({ name, status }) => `${name}: ${status}`);
}

test("an open request shows the planned steps as pending", () => {
  expect(describe({ ...REQUEST, state: "open" }, STEPS, undefined)).toEqual([
    "Proposed: done",
    "In review: current",
    "Canary 5%: pending",
    "Canary 25%: pending",
    "All clients: pending",
  ]);
});

test("a halted change has not reached all clients", () => {
  const request = { ...REQUEST, outcome: "rolling-out" };
  expect(describe(request, STEPS, { state: "halted", percent: 25 }).slice(1)).toEqual([
    "Canary 5%: done",
    "Canary 25%: failed",
    "All clients: pending",
  ]);
});

test("a step outside the plan is shown in its place", () => {
  const request = { ...REQUEST, outcome: "rolling-out" };
  expect(describe(request, STEPS, { state: "paused", percent: 99 }).slice(-2)).toEqual([
    "Canary 99%: warning",
    "All clients: pending",
  ]);
});

test.each([
  ["promoted", ["Canary: done", "All clients: done"]],
  ["untried", ["Canary: warning", "All clients: done"]],
  ["aborted", ["Canary: failed"]],
])("a canary that ended as %s is one stage", (outcome, expected) => {
  expect(describe({ ...REQUEST, outcome }, STEPS, undefined).slice(1)).toEqual(expected);
});
