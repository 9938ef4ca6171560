import { expect, test } from "vitest";
import type { Keys } from "./api";
import { originOf, overrideOf as overrideWith, type Cell } from "./targets";

const overrideOf = (cell: Cell) => overrideWith(cell, () => true);

/** A key of cart's prod profile, defined in line 3 of the item. */
function cell(item: string, { key = "port", why = "application", secret = false } = {}): Cell {
  const layers = [{ item, revision: 7, contentType: "application/yaml", why, secret }];
  const properties = [
    {
      key,
      item,
      line: 3,
      document: "*",
      revision: 7,
      value: "1",
      kind: "number",
      overrides: [],
      references: [],
    },
  ];
  return { key, profile: "prod", configuration: { app: "cart", layers, properties, ignored: [] } };
}

function usage(item: string, users: readonly string[]): Keys {
  const affected = users.map((user) => {
    const [app = "", profile] = user.split(":");
    return { app, profile, item, line: 3, through: [] };
  });
  return { namespace: "shop", truncated: false, affected };
}

test.each([
  ["cart-prod.yml", ["cart:prod"], false],
  ["cart.yml", ["cart:prod"], true],
  ["cart.yml", ["cart:prod", "cart:staging"], true],
  ["cart.yml", [], true],
  ["cart-prod.yml", ["cart:prod", "billing"], true],
  ["application-prod.yml", ["cart:prod"], true],
])("a definition in %s used by %j is shared: %s", (item, users, isShared) => {
  expect(originOf(cell(item), usage(item, users))?.isShared).toBe(isShared);
});

/** Like {@link cell} for the base file, with a definition that has a condition. */
function conditional(definition: { document: string } | { writtenKey: string }): Cell {
  const base = cell("cart.yml");
  for (const property of base.configuration.properties) Object.assign(property, definition);
  return base;
}

test.each([
  [{ document: "prod" }, "prod", false],
  [{ writtenKey: "%prod.port" }, "prod", false],
  [{ document: "!dev" }, "prod", true],
  [{ writtenKey: "%prod,qa.port" }, "prod", true],
  // The application activates dev by itself.
  [{ document: "dev" }, "", true],
])("the base file's definition with %j is shared in the column '%s': %s", (...row) => {
  const [definition, profile, isShared] = row;
  const users = usage("cart.yml", [`cart:${profile}`]);
  expect(originOf({ ...conditional(definition), profile }, users)?.isShared).toBe(isShared);
});

test("the base file counts as shared if the key search is incomplete", () => {
  const own = conditional({ document: "prod" });
  const truncated = { ...usage("cart.yml", ["cart:prod"]), truncated: true };
  expect(originOf(own, truncated)?.isShared).toBe(true);
  expect(originOf(own, undefined)?.isShared).toBe(true);
});

test("an override goes to the profile's own item, which is created if necessary", () => {
  expect(
    overrideOf({ ...cell("cart-prod.yml", { why: "profile prod" }), key: "new" }),
  ).toMatchObject({ item: "cart-prod.yml", document: "*", revision: 7 });
  expect(overrideOf(cell("cart.yml"))).toMatchObject({
    item: "cart-prod.yml",
    revision: 0,
  });
});

test("an edit names the document of its definition, or of its profile", () => {
  const own = cell("cart-prod.yml", { why: "profile prod" });
  for (const property of own.configuration.properties) property.document = "prod";
  expect(originOf(own, undefined)).toMatchObject({ document: "prod" });
  expect(overrideOf({ ...own, key: "new" })).toMatchObject({ document: "prod" });
});

test("a new default does not go into a conditional document", () => {
  const negated = { ...cell("cart.yml", { why: "profile !prod" }), profile: "", key: "new" };
  expect(overrideOf(negated)).toMatchObject({ item: "cart/application.yml" });
});

test("no override is offered that would leak a secret, truncate a list or be shadowed", () => {
  expect(overrideOf(cell("db.yml", { secret: true }))).toContain("secret");
  expect(overrideOf(cell("cart.yml", { key: "hosts[1].name" }))).toContain("list");
  expect(overrideOf(cell("application-eu.yml", { why: "profile eu" }))).toContain("profile eu");
});

test.each([
  ["cart/application.json", "cart/application-prod.json"],
  ["cart.properties", "cart-prod.properties"],
  ["application.yml", "cart/application-prod.yml"],
  ["cart/application.conf", "cart/application-prod.yaml"],
])("with the base file %s, a new profile's file is %s", (base, item) => {
  expect(overrideOf(cell(base))).toMatchObject({ item, revision: 0 });
});

test("a new file goes into the application's folder if the user may publish only there", () => {
  const target = overrideWith(cell("cart.yml"), (item) => item.startsWith("cart/"));
  expect(target).toMatchObject({ item: "cart/application-prod.yml" });
});

test("a value without a profile is not shared with the application's own profiles", () => {
  const base = { ...cell("cart.yml"), profile: "" };
  expect(originOf(base, usage("cart.yml", ["cart", "cart:prod"]))?.isShared).toBe(false);
  expect(originOf(base, usage("cart.yml", ["cart", "billing"]))?.isShared).toBe(true);
});
