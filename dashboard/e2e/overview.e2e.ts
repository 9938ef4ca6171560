import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();
const cart = "namespaces/shop/services/cart/instances";

test("an empty cluster shows the welcome panel", async () => {
  const browser = await env.openWindow();
  await browser.go("/");
  await browser.page.getByRole("heading", { name: "Cluster: no alerts" }).waitFor();
  await browser.page.getByRole("heading", { name: "Welcome to Muster" }).waitFor();
  await browser.checkAccessibility("overview-empty");
  browser.expectNoErrors();
});

test("an area is not reported healthy while its data is loading or has failed to load", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  let release = () => {};
  const released = new Promise<void>((done) => (release = done));
  await page.route("**/api/v1/zones?*", async (route) => {
    await released;
    await route.fulfill({ status: 500, json: { detail: "The disk is broken" } });
  });
  await browser.go("/");
  await page.getByRole("heading", { name: "Services: checking zones…" }).waitFor();
  release();
  await page.getByText("Failed to load zones").waitFor();
  await page.getByText("The disk is broken").waitFor();
});

test("failing services raise an alert, and recent releases are listed", async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/shop");
  for (const [name, author, message] of [
    ["checkout/application.yaml", "ann", "payment by card"],
    ["cart/limits.yaml", "bob", "twice as much for the sale\n\nuntil Monday"],
    ["shared/db.yaml", "ann", ""],
  ] as const) {
    const query = new URLSearchParams({ author, message }).toString();
    await muster.call("PUT", `namespaces/shop/configs/${name}?${query}`, "a: 1");
  }
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/");
  await page.getByRole("heading", { name: "Services: no alerts" }).waitFor();
  const why = page.getByText("twice as much for the sale");
  // Line breaks in the message are preserved.
  await expect.poll(() => why.innerText()).toBe("twice as much for the sale\n\nuntil Monday");

  // One instance reports a failure, and the other stops sending heartbeats.
  const instance = { address: "10.0.0.1", port: 8080, graceSeconds: 600 };
  await muster.call("PUT", `${cart}/cart-1`, instance);
  await muster.call("PUT", `${cart}/cart-1/lease`, { status: "fail", output: "no database" });
  await muster.call("PUT", `${cart}/cart-2`, { ...instance, ttlSeconds: 2 });
  await page.getByText("shop/cart: no healthy instances").waitFor();

  // A drained service is a notice, not an alert.
  const search = "namespaces/shop/services/search/instances/search-1";
  await muster.call("PUT", search, instance);
  await muster.call("PUT", `${search}/drain`);
  await page.getByText("shop/search: all instances drained").waitFor();

  await page.getByRole("heading", { name: "Services: 1 alert" }).waitFor();
  await page.getByRole("heading", { name: "Cluster: no alerts" }).waitFor();
  await browser.checkAccessibility("overview");

  await page
    .getByRole("list", { name: "Services alerts" })
    .getByRole("link", { name: "cart" })
    .click();
  await page.waitForURL(/\/ns\/shop\/services\/cart$/);
  browser.expectNoErrors();
});
