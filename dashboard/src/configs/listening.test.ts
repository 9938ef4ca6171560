import { expect, test } from "vitest";
import { countByPrefix, prefixesAbove, type Line } from "./listening";

test("lists the prefixes of a folder's ancestors", () => {
  expect(prefixesAbove("")).toEqual([]);
  expect(prefixesAbove("checkout/")).toEqual([""]);
  expect(prefixesAbove("checkout/eu/")).toEqual(["", "checkout/"]);
});

test("counts a folder's listeners for its items", () => {
  const line = (name: string, listeners: number): [string, Line] => [
    name,
    { name, listeners, behind: 0, prefix: true },
  ];
  const prefixes = new Map([line("", 1), line("checkout/", 2), line("search/", 4)]);
  const listening = { items: new Map(), prefixes, complete: true };
  expect(countByPrefix(listening, "checkout/application.yaml")).toBe(3);
  expect(countByPrefix(listening, "application.yaml")).toBe(1);
});
