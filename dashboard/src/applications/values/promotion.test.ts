import { expect, test } from "vitest";
import type { Configuration, Property } from "./api";
import { keysByItem } from "./promotion";

function column(namespace: string, profile: string, ...properties: Partial<Property>[]) {
  const layers = properties.map(({ item, secret }) => ({
    item,
    secret,
  })) as Configuration["layers"];
  return { namespace, profile, layers, ignored: [], properties: properties as Property[] };
}

const COLUMNS = [
  column("staging", "", { key: "pool", value: "4", item: "a.yaml" }),
  column("live", "", { key: "pool", value: "4", item: "a.yaml" }),
  column(
    "staging",
    "eu",
    { key: "pool", writtenKey: "%eu.pool", value: "8", item: "a.yaml" },
    { key: "password", value: "x", item: "secret.yaml", secret: true },
    { key: "region", value: "eu", item: "b.yaml" },
  ),
  column(
    "live",
    "eu",
    { key: "pool", value: "4", item: "a.yaml" },
    { key: "legacy", value: "on", item: "c.yaml" },
  ),
];

test("promotes only the definitions that differ, and lists the source's other items", () => {
  expect(keysByItem(COLUMNS, "staging", new Set(["pool", "legacy", "password"]))).toEqual(
    new Map([
      ["a.yaml", new Set(["%eu.pool"])],
      ["b.yaml", new Set()],
      ["c.yaml", new Set(["legacy"])],
    ]),
  );
});
