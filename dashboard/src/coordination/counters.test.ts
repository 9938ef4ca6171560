import { expect, test } from "vitest";
import { groupDigits, parseCounters } from "./counters";

test("keeps every digit of a 64-bit counter", () => {
  const counter = parseCounters('{"name":"n","value":-9007199254740993,"revision":7}');
  expect(counter).toEqual({ name: "n", value: "-9007199254740993", revision: 7 });
  expect(groupDigits("-9007199254740993")).toBe("-9,007,199,254,740,993");
  expect(groupDigits("-100")).toBe("-100");
});
