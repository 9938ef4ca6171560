import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(1, "-Dmuster.outbound.allow=127.0.0.1/32");

/** Sends a request to another product's API of a namespace. */
async function send(path: string, method = "GET", body?: unknown): Promise<void> {
  const response = await fetch(`${env.muster.url}/ns/${path}`, {
    method,
    headers: { "User-Agent": "consul-api/1.4.5" },
    body: JSON.stringify(body),
  });
  expect(response.status, await response.text()).toBe(200);
}

function register(namespace: string, name: string, address: string): Promise<void> {
  const service = { Name: name, ID: `${name}-${address}`, Address: address, Port: 80 };
  return send(`${namespace}/v1/agent/service/register`, "PUT", service);
}

test("a bridge is created, shows who has moved, and is deleted", async () => {
  const { muster } = env;
  // The Consul API of the namespace "old" is the old registry.
  for (const namespace of ["old", "shop"]) await muster.call("PUT", `namespaces/${namespace}`);
  await muster.call("PUT", "namespaces/old/configs/cart/application.yaml", "size: 1\n");
  await register("old", "cart", "10.0.0.1");
  await register("old", "payment", "10.0.0.2");
  await register("shop", "cart", "10.0.0.3");
  await send("shop/v1/health/service/payment");

  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/shop/migration");
  await page.getByRole("heading", { name: "No bridges" }).waitFor();
  await page.getByRole("button", { name: "Create bridge" }).click();
  await dialog.getByLabel("Registry").selectOption("consul");
  await dialog.getByLabel("URL").fill(`${muster.url}/ns/old`);
  await dialog.getByLabel("Follow configuration").check();
  await dialog.getByRole("button", { name: "Create" }).click();

  await page.getByRole("row", { name: /synced.*2 imported, 1 exported.*synced 1 key/ }).waitFor();
  await page.getByRole("row", { name: /cart.*1 of 2 moved.*consul-api\/1\.4\.5/ }).waitFor();
  await page.getByRole("row", { name: /payment.*not moved.*cart .* via Consul/ }).waitFor();
  await browser.checkAccessibility("migration");

  await send("shop/spring/cart/default");
  await browser.go("/ns/shop/applications/cart?tab=instances");
  await page.getByRole("row", { name: /10\.0\.0\.3.*current.*Consul/ }).waitFor();
  await browser.go("/clients");
  await page
    .getByRole("row", { name: /cart-10\.0\.0\.3.*Spring Cloud Config.*delivered/ })
    .waitFor();

  await browser.go("/ns/shop/migration");
  await page.getByRole("button", { name: "Delete consul" }).click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByRole("heading", { name: "No bridges" }).waitFor();
  browser.expectNoErrors();
});

test("a region is connected, and shows its lag and its instances", async () => {
  const { muster } = env;
  // The namespace "east" stands for the other region.
  for (const namespace of ["east", "west"]) await muster.call("PUT", `namespaces/${namespace}`);
  await muster.call("PUT", "namespaces/east/configs/cart.yaml", "size: 1\n");
  await register("east", "cart", "10.0.1.1");
  await register("west", "cart", "10.0.1.2");

  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/west/regions");
  await page.getByRole("button", { name: "Connect region" }).click();
  await dialog.getByLabel("URL").fill(muster.url);
  await dialog.getByLabel("Remote namespace").fill("east");
  await dialog.getByLabel("Follow configuration").check();
  await dialog.getByRole("button", { name: "Create" }).click();
  await page.getByRole("row", { name: /1 imported, 1 exported.*synced 1 key.* \d+ s/ }).waitFor();
  await page
    .getByRole("listitem")
    .filter({ hasText: /^namespace west: / })
    .waitFor();
  await browser.checkAccessibility("regions");

  await browser.go("/ns/west/services/cart");
  await page.getByRole("row", { name: /10\.0\.1\.1.*other region/ }).waitFor();
  await browser.go("/ns/west/migration");
  await page.getByRole("row", { name: /cart moved/ }).waitFor();
  browser.expectNoErrors();
});
