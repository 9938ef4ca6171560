import { expect, test } from "vitest";
import { conflictsOf, merge, mergedText } from "./merge";

const BASE = "db:\n  url: x\n  pool: 8\ncache:\n  size: 1\n  ttl: 5s\nlog: info\n";

test("changes of different lines are both in the merged text", () => {
  const mine = BASE.replace("pool: 8", "pool: 16");
  const theirs = BASE.replace("log: info", "log: debug\ntrace: true");
  expect(mergedText(merge(BASE, mine, theirs), [])).toBe(
    mine.replace("log: info", "log: debug\ntrace: true"),
  );
});

test("changes to the same line conflict", () => {
  const mine = BASE.replace("pool: 8", "pool: 16");
  const theirs = BASE.replace("pool: 8", "pool: 32").replace("ttl: 5s", "ttl: 9s");
  const merged = merge(BASE, mine, theirs);
  expect(conflictsOf(merged)).toEqual([{ theirs: "  pool: 32\n", mine: "  pool: 16\n" }]);
  expect(mergedText(merged, [])).toBeUndefined();
  expect(mergedText(merged, ["theirs"])).toBe(theirs);
  expect(mergedText(merged, ["mine"])).toBe(mine.replace("ttl: 5s", "ttl: 9s"));
});

test("choosing both keeps the lines that each side added", () => {
  const merged = merge(BASE, `${BASE}mine: 1\n`, `${BASE}theirs: 1\n`);
  expect(conflictsOf(merged)).toEqual([{ theirs: "theirs: 1\n", mine: "mine: 1\n" }]);
  expect(mergedText(merged, ["both"])).toBe(`${BASE}theirs: 1\nmine: 1\n`);

  // Both sides add a comma to the preceding JSON line.
  const json = merge('{\n"a": 1\n}', '{\n"a": 1,\n"b": 2\n}', '{\n"a": 1,\n"c": 3\n}');
  expect(conflictsOf(json)).toEqual([{ theirs: '"c": 3\n', mine: '"b": 2\n' }]);
  expect(mergedText(json, ["both"])).toBe('{\n"a": 1,\n"c": 3\n"b": 2\n}');
});

test("identical changes do not conflict", () => {
  const both = BASE.replace("pool: 8", "pool: 16");
  expect(mergedText(merge(BASE, both, both), [])).toBe(both);
});

test("an edit that overlaps several others is one conflict", () => {
  const mine = BASE.replace(/ {2}pool[^]*ttl: 5s\n/, "");
  const theirs = BASE.replace("pool: 8", "pool: 9").replace("size: 1", "size: 2");
  const merged = merge(BASE, mine, theirs);
  expect(conflictsOf(merged)).toHaveLength(1);
  expect(mergedText(merged, ["theirs"])).toBe(theirs);
  expect(mergedText(merged, ["mine"])).toBe(mine);
});

test("texts without a last line break, and empty ones, are merged, too", () => {
  expect(
    mergedText(merge("a: 1\nb: 1\nc: 1", "a: 2\nb: 1\nc: 1", "a: 1\nb: 1\nc: 1\nd: 1"), []),
  ).toBe("a: 2\nb: 1\nc: 1\nd: 1");
  const empty = merge("", "a: 1", "b: 1");
  expect(mergedText(empty, ["mine"])).toBe("a: 1");
  expect(mergedText(empty, ["both"])).toBe("b: 1\na: 1");
});
