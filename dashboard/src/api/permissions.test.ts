import { expect, test } from "vitest";
import { permissionsOf, type Verb } from "./permissions";

const { can, canWithin } = permissionsOf([
  { verbs: ["read"], on: "/" },
  { verbs: ["publish", "reveal"], on: "/namespaces/shop/configs/web" },
  { verbs: ["admin"], on: "/namespaces/dev-*" },
]);

test.each<[Verb, string, boolean, boolean]>([
  ["read", "/", true, true],
  ["read", "/cluster", true, true],
  ["publish", "/namespaces/shop/configs/web", true, true],
  ["reveal", "/namespaces/shop/configs/web/a b.yaml", true, true],
  ["publish", "/namespaces/shop/configs/website", false, false],
  ["publish", "/namespaces/shop/configs", false, true],
  ["publish", "/namespaces/other/configs", false, false],
  ["admin", "/namespaces/dev-1/locks/orders", true, true],
  ["admin", "/namespaces/dev", false, false],
  ["admin", "/namespaces", false, true],
  ["publish", "/namespaces/dev-1/configs", false, false],
])("%s on %s: %s, within it: %s", (verb, resource, allowed, allowedWithin) => {
  expect(can(verb, resource)).toBe(allowed);
  expect(canWithin(verb, resource)).toBe(allowedWithin);
});
