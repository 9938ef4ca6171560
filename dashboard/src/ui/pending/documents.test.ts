import { expect, test } from "vitest";
import { lineAfterEdit } from "./documents";

const TWO = "a: 1\n---\n# prod\na: 2\n";

test.each([
  ["a.yaml", TWO, "b: 1\nc: 1\nd: 1\na: 1\n---\na: 2\n", 4, 6],
  ["a.yaml", TWO, "# new\n---\na: 1\n---\na: 2\n", 1, 3],
  ["a.yaml", TWO, TWO, 0, 0],
  ["a.yaml", "---\na: 1\n", "# Cart\n---\na: 2\n", 2, 2],
  ["a.properties", "a=1\n#---\na=2\n", "a=1\nb=1\n! note\n#---\na=2\n", 3, 5],
  ["a.yaml", TWO, "a: 1\n", 4, undefined],
  ["a.properties", "a=1\n", "a=0\n#---\na=1\n", 1, undefined],
])("follows a document of %s from %j to %j", (item, published, edited, line, expected) => {
  expect(lineAfterEdit(item, published, edited, line)).toBe(expected);
});
