import { expect, test } from "vitest";
import { compareProperties } from "./compare";
import type { Property } from "./api";

test("two configurations are compared key by key, in their order", () => {
  const property = (key: string, value: string) => ({ key, value }) as Property;
  const rows = compareProperties(
    [property("a", "1"), property("b", "1"), property("d", "1")],
    [property("b", "1"), property("c", "1"), property("d", "2")],
  );
  expect(rows.map(({ key, kind }) => [key, kind])).toEqual([
    ["a", "left"],
    ["b", "same"],
    ["c", "right"],
    ["d", "differs"],
  ]);
});
