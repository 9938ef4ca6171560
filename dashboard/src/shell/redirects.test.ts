import { expect, test } from "vitest";
import { redirectOf } from "./redirects";

test.each([
  ["/ns/shop/change-requests", "/ns/shop/changes"],
  ["/ns/shop/change-requests/7", "/ns/shop/changes/7"],
  ["/ns/shop/", "/ns/shop/configs"],
  ["/namespaces/shop/configs/web/a%20b.yaml", "/ns/shop/configs/web/a%20b.yaml"],
  ["/ns/shop/rollouts/web/a.yaml", "/ns/shop/configs/web/a.yaml?tab=rollout"],
  ["/ns", "/namespaces"],
  ["/services", "/ns/last%20one/services"],
  ["/audit", "/events?tab=audit"],
  ["/ns/shop/nonsense", undefined],
  ["/nonsense", undefined],
])("%s redirects to %s", (typed, screen) => {
  expect(redirectOf(typed, "last one")).toBe(screen);
});

test("redirects to the namespace list if no namespace is known", () => {
  expect(redirectOf("/services", "")).toBe("/namespaces");
});
