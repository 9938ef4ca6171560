import { expect, test } from "vitest";
import { countByPrefix, prefixesAbove, type WatchedItem } from "./listenerCounts";

test("lists the prefixes of a folder's ancestors", () => {
  expect(prefixesAbove("")).toEqual([]);
  expect(prefixesAbove("checkout/")).toEqual([""]);
  expect(prefixesAbove("checkout/eu/")).toEqual(["", "checkout/"]);
});

test("counts a folder's listeners for its items", () => {
  const entry = (name: string, listeners: number): [string, WatchedItem] => [
    name,
    { name, listeners, behind: 0, prefix: true },
  ];
  const prefixes = new Map([entry("", 1), entry("checkout/", 2), entry("search/", 4)]);
  const listenerCounts = { items: new Map(), prefixes, complete: true };
  expect(countByPrefix(listenerCounts, "checkout/application.yaml")).toBe(3);
  expect(countByPrefix(listenerCounts, "application.yaml")).toBe(1);
});
