import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const cart = "namespaces/shop/services/cart/instances";

test("an empty cluster shows how to connect an application", async () => {
  const browser = await env.openWindow();
  await browser.go("/");
  await browser.page.getByRole("heading", { name: "Cluster: no alerts" }).waitFor();
  await browser.page.getByRole("heading", { name: "Connect your first application" }).waitFor();
  await browser.page.getByText(`muster.url=${env.url}`).waitFor();
  await browser.checkAccessibility("overview-empty");
  browser.expectNoErrors();
});

test("applications are not reported healthy while their data is loading or has failed to load", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  const browser = await env.openWindow();
  const { page } = browser;
  let release = () => {};
  const released = new Promise<void>((done) => (release = done));
  await page.route("**/api/v1/problems", async (route) => {
    await released;
    await route.fulfill({ status: 500, json: { detail: "The disk is broken" } });
  });
  await browser.go("/");
  await page.getByRole("heading", { name: "Applications: checking…" }).waitFor();
  // The help stays until the first process appears.
  await page.getByText("muster.namespace=shop").waitFor();
  release();
  await page.getByRole("heading", { name: "Applications: status unknown" }).waitFor();
  await page.getByText("The disk is broken").waitFor();
  await page.getByRole("heading", { name: "Cluster: status unknown" }).waitFor();
});

test("unhealthy applications come first, and recent releases are listed", async () => {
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
  await page.getByRole("heading", { name: "Applications: none needs attention" }).waitFor();
  const why = page.getByText("twice as much for the sale");
  // Line breaks in the message are preserved.
  await expect.poll(() => why.innerText()).toBe("twice as much for the sale\n\nuntil Monday");

  // One instance reports a failure, and the other stops sending heartbeats.
  const instance = { address: "10.0.0.1", port: 8080, graceSeconds: 600 };
  await muster.call("PUT", `${cart}/cart-1`, instance);
  await muster.call("PUT", `${cart}/cart-1/lease`, { status: "fail", output: "no database" });
  await muster.call("PUT", `${cart}/cart-2`, { ...instance, ttlSeconds: 2 });
  await page.getByText("No healthy instances").waitFor();

  // A drained service is a notice, not an alert.
  const search = "namespaces/shop/services/search/instances/search-1";
  await muster.call("PUT", search, instance);
  await muster.call("PUT", `${search}/drain`);
  await page.getByText("shop/search: all instances drained").waitFor();

  await page.getByRole("heading", { name: "Applications: 1 problem needs attention" }).waitFor();
  await page.getByRole("heading", { name: "Cluster: no alerts" }).waitFor();
  await browser.checkAccessibility("overview");

  await page
    .getByRole("list", { name: "Needs attention" })
    .getByRole("link", { name: "cart", exact: true })
    .click();
  await page.getByRole("row", { name: /cart-1 critical/ }).waitFor();
  browser.expectNoErrors();
});
