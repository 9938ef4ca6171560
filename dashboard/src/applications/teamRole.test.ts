import { expect, test } from "vitest";
import { teamGrants, teamScope } from "./teamRole";

const CART = {
  name: "cart",
  items: ["cart.yml"],
  files: ["application.yml", "cart.yml", "cart/db.yml", "shared/db.yml"],
  profiles: ["prod", "admin"],
};

test("a team gets its files and future profiles, and nothing of a similar application", () => {
  expect(teamScope(CART, [CART, { name: "cart-admin", items: ["cart-admin.yml"] }])).toEqual({
    own: ["cart.yml", "cart", "cart-prod.yml"],
    shared: ["application.*", "application-*", "application+*", "shared/db.yml"],
  });
});

test("a folder that holds another application is not granted", () => {
  const nested = { name: "cart/admin", items: ["cart/admin/application.yml"] };
  const { own, shared } = teamScope(CART, [CART, nested]);
  expect(own).not.toContain("cart");
  expect(shared).toContain("cart/db.yml");
});

test("reveal is granted only on request, and only on the team's own files", () => {
  const revealed = (mayReveal: boolean) =>
    teamGrants("shop", "cart", { own: ["cart"], shared: ["db.yml"] }, mayReveal)
      .filter(({ verbs }) => verbs.includes("reveal"))
      .map(({ on }) => on);
  expect(revealed(false)).toEqual([]);
  expect(revealed(true)).toEqual(["/namespaces/shop/configs/cart"]);
});
