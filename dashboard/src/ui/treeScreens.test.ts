import { expect, test } from "vitest";
import { screenOf, treeAddress } from "./treeScreens";

test.each([
  ["/config/shop/checkout/app.yaml", "/ns/shop/configs/checkout/app.yaml"],
  ["/history/shop/checkout%2Fapp.yaml/0000000001", "/ns/shop/configs/checkout/app.yaml"],
  ["/services/shop/cart/cart-1", "/ns/shop/services/cart"],
  ["/services/shop", "/ns/shop/services"],
  ["/muster/coordination/shop/locks/orders/holder-1f", "/ns/shop/coordination/locks/orders"],
  ["/muster/namespaces/shop", undefined],
  ["/jobs/nightly", undefined],
  ["/", undefined],
])("%s links to %s", (path, to) => {
  expect(screenOf(path)?.to).toBe(to);
});

test("a client's node outside any namespace links to no page", () => {
  const isUnknown = (namespace: string) => namespace !== "shop";
  expect(screenOf("/services/com.acme.Cart/10.0.0.1", isUnknown)).toBeUndefined();
  expect(screenOf("/services/shop/cart", isUnknown)?.to).toBe("/ns/shop/services/cart");
  expect(screenOf("/services", isUnknown)).toBeUndefined();
});

test("a node's URL encodes its names and keeps the separators", () => {
  expect(treeAddress("/history/shop/a%2Fb c")).toBe("/tree/history/shop/a%252Fb%20c");
  expect(treeAddress("/")).toBe("/tree");
});
