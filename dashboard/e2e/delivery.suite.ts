import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const NAME = "pool.yaml";

function publish(content: string): Promise<unknown> {
  return env.muster.call("PUT", `namespaces/shop/configs/${NAME}`, content);
}

/** Reads the item as a named client. */
async function read(client: string): Promise<void> {
  const headers = { "Muster-Client": client };
  await env.muster.call("GET", `namespaces/shop/configs/${NAME}`, undefined, headers);
}

/** Reports that the client applied the current release, or failed to. */
async function sendReport(client: string, failed?: string): Promise<void> {
  const { current } = await env.muster.call("GET", `namespaces/shop/reports/${NAME}`);
  const result = failed === undefined ? "" : `&failed=${encodeURIComponent(failed)}`;
  const report = `namespaces/shop/reports/${NAME}?revision=${String(current)}${result}`;
  await env.muster.call("PUT", report, undefined, { "Muster-Client": client });
}

test("shows each client's release, failures and earlier deliveries", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  await publish("pool: 8\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${NAME}?tab=delivery`);
  await page.getByRole("heading", { name: "No deliveries yet" }).waitFor();
  await browser.checkAccessibility("item-delivery-none");

  await read("cart-1");
  await sendReport("cart-1");
  await read("cart-2");
  await sendReport("cart-2", "no such pool");
  await page.getByRole("row", { name: /cart-1 release 1 applied/ }).waitFor();
  await page.getByRole("row", { name: /cart-2 release 1 failed no such pool/ }).waitFor();
  await publish("pool: 16\n");
  await read("cart-1");
  await page.getByRole("row", { name: /cart-1 release 2 received/ }).waitFor();
  await page.getByRole("row", { name: /cart-2 release 1 outdated failed/ }).waitFor();
  const cart = page.getByRole("row", { name: /cart-1/ });
  await cart.getByRole("button", { name: "Details" }).click();
  const before = page.getByRole("list", { name: "Earlier deliveries to cart-1" });
  await before.getByText("release 1 applied").waitFor();
  await browser.checkAccessibility("item-delivery");

  await page.getByRole("button", { name: "Failed 1" }).click();
  await expect.poll(() => page.getByRole("row", { name: /cart-1/ }).count()).toBe(0);
  await page.getByRole("button", { name: "All 2" }).click();
  await page.getByRole("button", { name: "release 2" }).click();
  await page.getByRole("row", { name: /cart-1 release 2/ }).waitFor();
  await expect.poll(() => page.getByRole("row", { name: /cart-2/ }).count()).toBe(0);
  browser.expectNoErrors();
});
