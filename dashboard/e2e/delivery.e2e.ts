import { expect, test } from "vitest";
import { Stage } from "./stage";

const stage = Stage.of();
const NAME = "pool.yaml";

function publish(content: string): Promise<unknown> {
  return stage.muster.call("PUT", `namespaces/shop/configs/${NAME}`, content);
}

/** Reads the item as a named client. */
async function read(client: string): Promise<void> {
  const headers = { "Muster-Client": client };
  await stage.muster.call("GET", `namespaces/shop/configs/${NAME}`, undefined, headers);
}

/** Reports that the client applied the current release, or failed to. */
async function say(client: string, failed?: string): Promise<void> {
  const { current } = await stage.muster.call("GET", `namespaces/shop/reports/${NAME}`);
  const result = failed === undefined ? "" : `&failed=${encodeURIComponent(failed)}`;
  const report = `namespaces/shop/reports/${NAME}?revision=${String(current)}${result}`;
  await stage.muster.call("PUT", report, undefined, { "Muster-Client": client });
}

test("shows each client's release, failures and earlier deliveries", async () => {
  await stage.muster.call("PUT", "namespaces/shop");
  await publish("pool: 8\n");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go(`/ns/shop/configs/${NAME}?tab=delivery`);
  await page.getByRole("heading", { name: "No deliveries yet" }).waitFor();
  await visitor.inspect("item-delivery-none");

  await read("cart-1");
  await say("cart-1");
  await read("cart-2");
  await say("cart-2", "no such pool");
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
  await visitor.inspect("item-delivery");

  await page.getByRole("button", { name: "Failed 1" }).click();
  await expect.poll(() => page.getByRole("row", { name: /cart-1/ }).count()).toBe(0);
  await page.getByRole("button", { name: "All 2" }).click();
  await page.getByRole("button", { name: "release 2" }).click();
  await page.getByRole("row", { name: /cart-1 release 2/ }).waitFor();
  await expect.poll(() => page.getByRole("row", { name: /cart-2/ }).count()).toBe(0);
  visitor.expectNoComplaints();
});
