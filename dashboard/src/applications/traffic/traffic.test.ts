import { expect, test } from "vitest";
import { FAILED, linesOf, measuresOf, RATE } from "./measures";
import { arrivalsOf, marksOf, spanOf } from "./timeAxis";

const MINUTE = 60_000;
const at = (minutes: number) => ({ at: new Date(minutes * MINUTE).toISOString() });
const figures = (requests: number, serverErrors = 0, clientErrors = 0) => ({
  requests,
  serverErrors,
  clientErrors,
  perSecond: requests,
});

test("missing data is a gap, and an idle application has a rate but no failed share", () => {
  const points = [at(0), { ...at(1), total: figures(0) }, { ...at(2), total: figures(10, 1, 4) }];
  expect(linesOf(RATE, points)[0]).toEqual([null, 0, 10]);
  expect(linesOf(FAILED, points)[0]).toEqual([null, null, 50]);
});

test("a trial has two lines, which branch off the total but bridge no gap", () => {
  const point = {
    ...at(0),
    total: figures(9, 3),
    withChange: figures(3, 3),
    withoutChange: figures(6),
  };
  const calm = { ...at(0), total: figures(10, 1) };
  expect(linesOf(FAILED, [calm, calm, point, at(0)])).toEqual([
    [10, 10, null, null],
    [null, 10, 0, null],
    [null, 10, 100, null],
  ]);
});

test("failures inside the processes get a row only if there were any", () => {
  const points = [at(0), { ...at(1), total: { ...figures(9), failedCalls: 3 } }];
  expect(measuresOf(points).map(({ name }) => name)).toEqual([
    "Failed",
    "Failed calls",
    "Requests",
    "Latency (p90)",
  ]);
});

test("the axis starts at the hour's first count or change", () => {
  const hour = (first: number) =>
    Array.from({ length: 60 }, (_, minute) => ({
      ...at(minute),
      ...(minute === first && { total: figures(1) }),
    }));
  expect(spanOf(hour(58), MINUTE, [at(-5)])).toEqual([57 * MINUTE, 60 * MINUTE]);
  expect(spanOf(hour(30), MINUTE, [])[0]).toBe(30 * MINUTE);
  expect(spanOf(hour(30), MINUTE, [at(20)])[0]).toBe(20 * MINUTE);
});

test("a canary is marked at its start, and at its end only if it was published", () => {
  const changes = [
    { ...at(9), canaryAt: at(4).at, outcome: "aborted" },
    { ...at(6), outcome: "published" },
    { ...at(3), canaryAt: at(1).at, outcome: "rolled-back" },
  ];
  expect(arrivalsOf(changes)).toMatchObject([6, 4, 3, 1].map(at));
});

test("marks that would overlap become one, at the newest change", () => {
  expect(marksOf([at(30), at(29), at(15)], [0, 60 * MINUTE], 0.03)).toEqual([
    { newest: at(30), position: 0.5, count: 2 },
    { newest: at(15), position: 0.25, count: 1 },
  ]);
});
