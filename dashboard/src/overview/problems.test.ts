import { expect, test } from "vitest";
import { causeOf, groupOf, linkOf, type Problem } from "./problems";

function problem(scope: string): Problem {
  return {
    kind: "",
    check: "",
    severity: "warning",
    harm: "soon",
    scope,
    subject: "a/b",
    applications: [],
    summary: "",
    remedy: "",
  };
}

test.each([
  ["now", "notice", "now"],
  ["soon", "warning", "soon"],
  ["none", "notice", "notices"],
  ["none", "advice", "advice"],
  ["new", "notice", "soon"],
])("the harm %s with the severity %s is in the group %s", (harm, severity, group) => {
  expect(groupOf({ ...problem("service"), harm, severity })).toBe(group);
});

test.each([
  ["no-healthy-instance", "service", "/ns/shop/services/cart"],
  ["service-drained", "service", "/ns/shop/services/cart"],
  ["service-lost", "service", "/ns/shop/services/cart?tab=history"],
  ["service-ended", "service", "/ns/shop/services/cart?tab=history"],
  ["service-degraded", "service", "/ns/shop/services/cart?tab=history"],
  ["service-impaired", "service", "/ns/shop/services/cart?tab=history"],
  ["application-failing", "application", "/ns/shop/applications/cart?tab=timeline"],
])("the name in %s links to the cause", (kind, scope, page) => {
  expect(causeOf({ ...problem(scope), kind, namespace: "shop" }, "cart")).toBe(page);
});

test("links lead only to pages that the user can open", () => {
  expect(linkOf(problem("webhook"), "shop", false)?.to).toBe("/ns/shop/webhooks/a%2Fb");
  expect(linkOf(problem("token"), "shop", false)).toBeUndefined();
  expect(linkOf(problem("zone"), "", true)).toBeUndefined();
});

test.each([
  ["restarts-waiting", "application", "/ns/shop/applications/cart"],
  ["restarts-stopped", "application", "/ns/shop/applications/cart"],
  ["build-needed", "application", "/ns/shop/applications/cart?tab=instances"],
  ["restart-needed", "application", "/ns/shop/applications/cart?tab=instances"],
  ["requests-failing", "application", "/ns/shop/applications/cart?tab=timeline"],
  ["application-denied", "application", "/access"],
  ["bake-failed", "item", "/ns/shop/configs/cart?tab=history"],
  ["bridge-failing", "bridge", "/ns/shop/migration"],
  ["superseded", "namespace", "/ns/shop/regions"],
])("%s links to the page with its remedy", (kind, scope, page) => {
  expect(linkOf({ ...problem(scope), kind, subject: "cart" }, "shop", true)?.to).toBe(page);
});
