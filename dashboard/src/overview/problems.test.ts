import { expect, test } from "vitest";
import { areaOf, headline, linkOf, type Problem } from "./problems";

function problem(scope: string, severity = "warning"): Problem {
  return {
    kind: "",
    check: "",
    severity,
    scope,
    subject: "a/b",
    applications: [],
    summary: "",
    remedy: "",
  };
}

test("every problem has a panel, also with an unknown scope", () => {
  const all = [problem("item"), problem("member"), problem("member", "advice"), problem("new")];
  expect(all.map(areaOf)).toEqual(["Applications", "Cluster", "Setup", "Operations"]);
});

test("a notice is no alert", () => {
  const notice = problem("host", "notice");
  expect(headline("Operations", [notice])).toBe("no alerts, 1 notice");
  expect(headline("Operations", [problem("zone"), notice])).toBe("1 alert, 1 notice");
});

test("links lead only to pages that the user can open", () => {
  expect(linkOf(problem("webhook"), "shop", false)?.to).toBe("/ns/shop/webhooks/a%2Fb");
  expect(linkOf(problem("token"), "shop", false)).toBeUndefined();
  expect(linkOf(problem("zone"), "", true)).toBeUndefined();
});

test.each([
  ["restarts-waiting", "application", "/ns/shop/applications/cart"],
  ["restarts-stopped", "application", "/ns/shop/applications/cart"],
  ["restart-needed", "application", "/ns/shop/applications/cart?tab=instances"],
  ["requests-failing", "application", "/ns/shop/applications/cart?tab=timeline"],
  ["application-denied", "application", "/access"],
  ["bake-failed", "item", "/ns/shop/configs/cart?tab=history"],
  ["bridge-failing", "bridge", "/ns/shop/migration"],
  ["superseded", "namespace", "/ns/shop/regions"],
])("%s links to the page with its remedy", (kind, scope, page) => {
  expect(linkOf({ ...problem(scope), kind, subject: "cart" }, "shop", true)?.to).toBe(page);
});
