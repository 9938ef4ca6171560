import { expect, test } from "vitest";
import { splitAtDifference } from "./difference";

test.each([
  ["db://staging.eu/shop", "db://starting.eu/shop", ["db://", "staging", ".eu/shop"]],
  ["a,b", "a,b,b", ["a,b", "", ""]],
  ["a,b,b", "a,b", ["a,b", ",b", ""]],
  ["0123456789abcdef", "0123456789abcdeX", ["0123456789ab", "cdef", ""]],
  ["x😀\ny", "x😁\ny", ["x", "😀", "\ny"]],
])("splits %j against %j", (value, other, parts) => {
  expect(splitAtDifference(value, other)).toEqual(parts);
});
