import { render } from "@testing-library/react";
import type { ReactNode } from "react";
import { expect, test } from "vitest";
import { NextStep } from "./NextStep";
import { StageTrack } from "./StageTrack";

const PAST = "2000-01-01T00:00:00Z";
const FUTURE = "3000-01-01T00:00:00Z";
const textOf = (element: ReactNode) => render(element).container.textContent;

test.each([
  [FUTURE, [], /goes to all processes in \d+ years/],
  [PAST, [], /^It goes to all processes once the canaries/],
  [FUTURE, ["cart-1"], /^Waiting for cart-1 to restart/],
])("a step that is due at %s, while %j restart, says %s", (nextAt, restarting, text) => {
  expect(textOf(<NextStep rollout={{ next: 100, nextAt }} restarting={restarting} />)).toMatch(
    text,
  );
});

test("only a stage that was reached has a time in the past", () => {
  const stage = { name: "All clients", at: PAST };
  expect(textOf(<StageTrack stages={[{ ...stage, status: "pending" }]} />)).not.toContain("ago");
  expect(textOf(<StageTrack stages={[{ ...stage, status: "done" }]} />)).toContain("ago");
});
