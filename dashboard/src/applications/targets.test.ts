import { expect, test } from "vitest";
import type { Keys } from "./effective/api";
import { originOf, overrideOf, propertiesLine, type Cell } from "./targets";

/** A key of cart's prod profile, defined in line 3 of the item. */
function cell(item: string, { key = "port", why = "application", secret = false } = {}): Cell {
  const layers = [{ item, revision: 7, contentType: "application/yaml", why, secret }];
  const properties = [
    { key, item, line: 3, revision: 7, value: "1", kind: "number", overrides: [], references: [] },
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
  ["cart.yml", ["cart:prod"], false],
  ["cart.yml", ["cart:prod", "cart:staging"], true],
  ["cart.yml", [], true],
  ["cart-prod.yml", ["cart:prod", "billing"], true],
  ["application-prod.yml", ["cart:prod"], true],
])("a definition in %s used by %j is shared: %s", (item, users, isShared) => {
  expect(originOf(cell(item), usage(item, users))?.isShared).toBe(isShared);
});

test("the base file counts as shared if the key search is incomplete", () => {
  const truncated = { ...usage("cart.yml", ["cart:prod"]), truncated: true };
  expect(originOf(cell("cart.yml"), truncated)?.isShared).toBe(true);
  expect(originOf(cell("cart.yml"), undefined)?.isShared).toBe(true);
});

test("an override goes to the profile's own item, which is created if necessary", () => {
  expect(
    overrideOf({ ...cell("cart-prod.yml", { why: "profile prod" }), key: "new" }),
  ).toMatchObject({ item: "cart-prod.yml", line: 3, revision: 7 });
  expect(overrideOf(cell("cart.yml"))).toMatchObject({
    item: "cart/application-prod.properties",
    revision: 0,
  });
});

test("a new default does not go into a conditional document", () => {
  const conditional = { ...cell("cart.yml", { why: "profile !prod" }), profile: "", key: "new" };
  expect(overrideOf(conditional)).toMatchObject({ item: "cart/application.properties" });
});

test("no override is offered that would leak a secret, truncate a list or be shadowed", () => {
  expect(overrideOf(cell("db.yml", { secret: true }))).toContain("secret");
  expect(overrideOf(cell("cart.yml", { key: "hosts[1].name" }))).toContain("list");
  expect(overrideOf(cell("application-eu.yml", { why: "profile eu" }))).toContain("profile eu");
});

test("a new properties file escapes its key and value", () => {
  expect(propertiesLine("#a b=c", " C:\\é\nx=1")).toBe("\\#a\\ b\\=c=\\ C:\\\\\\u00e9\\u000ax=1\n");
});
