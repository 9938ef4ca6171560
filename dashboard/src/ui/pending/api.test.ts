import { expect, test } from "vitest";
import { NO_CANARY } from "../plan/canary";
import { proposalOf } from "./api";
import { NO_CONTENT } from "./content";

function propose(item: string, published: string, text: string | undefined) {
  const values = [{ cell: { app: "cart", profile: "", key: "a" }, key: "a", line: 3, value: "9" }];
  const base = { ...NO_CONTENT, revision: 7, text: published };
  return proposalOf({ item, base, text, values, mayStore: true }, NO_CANARY);
}

test.each([
  ["a.yaml", "a: 1\n---\na: 2\n", "b: 1\nc: 1\na: 1\n---\na: 2\n"],
  ["a.yaml", "a: 1\n---\na: 2\n", "a: 1\n"],
  ["a.properties", "a=1\n", "a=0\n#---\na=1\n"],
])("refuses to edit both the text and a value of several documents in %s", (item, base, text) => {
  expect(() => propose(item, base, text)).toThrow("several documents");
  expect(propose(item, base, undefined).properties).toHaveLength(1);
});

test("a leading separator does not start a second document", () => {
  expect(propose("a.yaml", "---\na: 1\n", "# Cart\n---\na: 2\n").properties).toHaveLength(1);
});
