import { expect, test } from "vitest";
import { compareNames } from "./names";
import { withItem, type Item, type ItemPages } from "./pages";

const item = (name: string, revision = 1) => ({ name, revision }) as Item;

function listing(...pages: readonly (readonly string[])[]): ItemPages {
  return {
    pages: pages.map((names, index) => ({
      namespace: "shop",
      items: names.map((name) => item(name)),
      revision: 1,
      ...(index < pages.length - 1 && { next: String(index) }),
    })),
    pageParams: pages.map(() => undefined),
  };
}

const names = (pages: ItemPages) => pages.pages.map((page) => page.items.map(({ name }) => name));

test("sorts names by path segment, like the server", () => {
  const inOrder = ["B", "a", "a/b", "a/c/d.yaml", "a-b.txt", "a.yaml", "empty", "empty/x"];
  expect([...inOrder].reverse().sort(compareNames)).toEqual(inOrder);
});

test("inserts a new item into the right page", () => {
  const pages = listing(["a", "c"], ["e", "g"]);
  expect(names(withItem(pages, "b", item("b")))).toEqual([
    ["a", "b", "c"],
    ["e", "g"],
  ]);
  expect(names(withItem(pages, "d", item("d")))).toEqual([
    ["a", "c"],
    ["d", "e", "g"],
  ]);
  expect(names(withItem(pages, "z", item("z")))).toEqual([
    ["a", "c"],
    ["e", "g", "z"],
  ]);
});

test("ignores an item that sorts after the loaded pages", () => {
  const pages = listing(["a", "c"], ["e"]);
  const first: ItemPages = { pages: pages.pages.slice(0, 1), pageParams: [undefined] };
  expect(names(withItem(first, "d", item("d")))).toEqual([["a", "c"]]);
});

test("replaces a changed item and removes a deleted one", () => {
  const pages = listing(["a", "c"], ["e"]);
  expect(withItem(pages, "c", item("c", 7)).pages[0]?.items[1]?.revision).toBe(7);
  expect(names(withItem(pages, "c", undefined))).toEqual([["a"], ["e"]]);
});
