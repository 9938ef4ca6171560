import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const cart = "namespaces/shop/services/cart/instances";

test("an empty cluster shows how to connect an application", async () => {
  const browser = await env.openWindow();
  await browser.go("/");
  await browser.page.getByRole("heading", { name: "Nothing needs attention" }).waitFor();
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
  await page.getByRole("heading", { name: "Checking…" }).waitFor();
  // The help stays until the first process appears.
  await page.getByText("muster.namespace=shop").waitFor();
  release();
  await page.getByRole("heading", { name: "Status unknown" }).waitFor();
  await page.getByText("The disk is broken").waitFor();
});

test("a service that is down or drained comes first, and recent releases are listed", async () => {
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
  await page.getByRole("heading", { name: "Nothing needs attention" }).waitFor();
  const why = page.getByText("twice as much for the sale");
  // Line breaks in the message are preserved.
  await expect.poll(() => why.innerText()).toBe("twice as much for the sale\n\nuntil Monday");

  // A drained service raises no alert, but the overview is not green.
  const instance = { address: "10.0.0.1", port: 8080, graceSeconds: 600 };
  const search = "namespaces/shop/services/search/instances/search-1";
  await muster.call("PUT", search, { ...instance, ttlSeconds: 600 });
  await muster.call("PUT", `${search}/drain`);
  const now = page.getByRole("list", { name: "Needs attention now" }).getByRole("listitem");
  await now.getByRole("link", { name: "Service search" }).waitFor();
  expect(await page.getByRole("heading", { name: "Nothing needs attention" }).count()).toBe(0);

  // One instance reports a failure, and the other stops sending heartbeats.
  await muster.call("PUT", `${cart}/cart-1`, instance);
  await muster.call("PUT", `${cart}/cart-1/lease`, { status: "fail", output: "no database" });
  await muster.call("PUT", `${cart}/cart-2`, { ...instance, ttlSeconds: 2 });
  await now.first().getByRole("link", { name: "Service cart" }).waitFor();
  await browser.checkMainView("overview");

  await muster.call("PUT", "namespaces/shop/configs/cart.yaml", "a: 1");
  await muster.call("PUT", "namespaces/shop/configs/billing.yaml", "a: 1");
  await browser.go("/ns/shop/applications");
  await page.getByRole("row").nth(1).getByRole("cell", { name: "0/2 serving" }).waitFor();
  await browser.checkMainView("applications");

  await browser.go("/");
  await page
    .getByRole("list", { name: "Needs attention" })
    .getByRole("link", { name: "cart", exact: true })
    .click();
  await page.getByRole("row", { name: /cart-1 critical/ }).waitFor();
  browser.expectNoErrors();
});

test("a page opens at its top", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.setViewportSize({ width: 1440, height: 300 });
  await browser.go("/");
  await browser.settle();
  const main = page.getByRole("main");
  const scrolled = () => main.evaluate((element) => element.scrollTop);
  await main.evaluate((element) => element.scrollTo(0, 60));
  expect(await scrolled()).toBe(60);
  // The next page is as long, so that the browser has no reason of its own to scroll.
  await main.evaluate((element) => (element.style.paddingBlockEnd = "1000px"));
  await browser.go("/cluster");
  await page.getByRole("grid", { name: "Members" }).waitFor();
  expect(await scrolled()).toBe(0);
});
