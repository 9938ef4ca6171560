import { expect, test } from "vitest";
import type { Configuration, Property } from "./api";
import { keysByItem, obstaclesOf } from "./promotion";

function column(namespace: string, profile: string, ...properties: Partial<Property>[]) {
  const layers = properties.map(({ item, secret }) => ({
    item,
    secret,
  })) as Configuration["layers"];
  const complete = properties.map((each) => ({ document: "*", references: [], ...each }));
  return { namespace, profile, layers, ignored: [], properties: complete as Property[] };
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
    { key: "legacy", value: "on", item: "c.yaml", document: "eu" },
  ),
];

test("promotes only the definitions that differ, and lists the source's other items", () => {
  expect(keysByItem(COLUMNS, "staging", new Set(["pool", "legacy", "password"]))).toEqual(
    new Map([
      ["a.yaml", new Map([["*", new Set(["%eu.pool"])]])],
      ["b.yaml", new Map()],
      ["c.yaml", new Map([["eu", new Set(["legacy"])]])],
    ]),
  );
});

function obstacles(source: Partial<Property>[], target: Partial<Property>[], ...whole: string[]) {
  const columns = [column("staging", "eu", ...source), column("live", "eu", ...target)];
  const promoted = [
    { name: "a.yaml", document: "*", keys: ["url"] },
    ...whole.map((name) => ({ name })),
  ];
  return obstaclesOf(columns, "staging", new Set(["url"]), promoted).map(({ text }) => text);
}

test("names the definition that overrides a promoted key, but not one that it overrides", () => {
  const wanted = { key: "url", value: "new", item: "a.yaml" };
  const old = { ...wanted, value: "old" };
  const other = { key: "other", item: "a.yaml" };
  const inProfileFile = [other, { ...old, item: "a-eu.yaml" }];
  expect(obstacles([wanted], inProfileFile)).toEqual([
    "a-eu.yaml overrides url for the profile eu in live.",
  ]);
  expect(obstacles([wanted], [{ ...old, document: "eu" }])).toHaveLength(1);
  expect(obstacles([wanted], [{ ...old, writtenKey: "%eu.url" }])).toHaveLength(1);
  expect(obstacles([wanted], inProfileFile, "a-eu.yaml")).toEqual([]);
  expect(obstacles([wanted], [old])).toEqual([]);
  expect(obstacles([wanted], [{ ...old, item: "application.yaml" }, other])).toEqual([]);
});

test("names a reference that only the source resolves", () => {
  const wanted = { key: "url", value: "new", item: "a.yaml", references: ["password", "HOME"] };
  const password = { key: "password", value: "x", item: "db.yaml" };
  expect(obstacles([wanted, password], [])).toEqual([
    "url refers to ${password}, which live lacks. In staging, it comes from db.yaml.",
  ]);
  expect(obstacles([wanted, password], [password])).toEqual([]);
  expect(obstacles([wanted, password], [], "db.yaml")).toEqual([]);
});
