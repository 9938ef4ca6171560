import { expect, test } from "vitest";
import type { Property } from "./api";
import { matches } from "./search";

test.each([
  ["PASS", false, true],
  ["PASS", true, true],
  ["hunter", false, true],
  ["hunter", true, false],
  ["other", false, false],
])("searching for %s with secret=%s matches: %s", (search, secret, expected) => {
  const property = { key: "db.password", value: "Hunter2", secret } as Property;
  expect(matches(property, search)).toBe(expected);
});
