import { afterEach, expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();
const item = "namespaces/shop/configs/checkout.yaml";

/** Keeps the streams open until the test ends. An unreferenced one can be garbage-collected. */
let streams: Response[] = [];

async function watch(path: string, client: string): Promise<void> {
  const headers = { Accept: "text/event-stream", "Muster-Client": client };
  streams.push(await fetch(`${env.muster.url}/api/v1/${path}`, { headers }));
}

afterEach(async () => {
  for (const stream of streams) await stream.body?.cancel();
  streams = [];
});

test("lists and filters clients and their watches", async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/shop");
  await muster.call("PUT", item, "a: 1");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/clients");
  await page.getByRole("heading", { name: "No connected clients" }).waitFor();

  for (const name of ["cart-1", "cart-2", "payment-1"]) await watch(item, name);
  await page.getByRole("button", { name: "Details" }).first().waitFor();
  await expect.poll(() => page.getByRole("row", { name: /delivered/ }).count()).toBe(3);
  await page
    .getByRole("row", { name: /cart-1/ })
    .getByRole("button")
    .click();
  await page.getByRole("link", { name: "shop/checkout.yaml" }).waitFor();
  await browser.checkAccessibility("clients");

  await page.getByRole("searchbox").or(page.getByRole("textbox")).first().fill("payment");
  await expect.poll(() => page.getByRole("row", { name: /cart-/ }).count()).toBe(0);
  await page.getByText("Outdated only").click();
  await page.getByRole("heading", { name: "No matching clients" }).waitFor();

  await browser.go("/ns/shop/configs/checkout.yaml?tab=listeners");
  await page.getByRole("row", { name: /cart-1 up to date release 1/ }).waitFor();
  await browser.checkAccessibility("item-listeners");
  browser.expectNoErrors();
});

test("counts namespace listeners in item lists", async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/whole");
  await muster.call("PUT", "namespaces/whole/configs/search/synonyms.yaml", "tv: television");
  await watch("namespaces/whole/configs", "cart-1");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/whole/configs?view=list");
  await page.getByText("Namespace listeners: 1 up to date").waitFor();
  await page.getByRole("row", { name: /synonyms.*1 via folder/ }).waitFor();
  await browser.go("/ns/whole/configs?in=search");
  await page.getByRole("row", { name: /synonyms.*1 via folder/ }).waitFor();
  browser.expectNoErrors();
});

test("a listener whose process needs a restart is not up to date", async () => {
  const { muster } = env;
  const file = "namespaces/depot/configs/till.yaml";
  await muster.call("PUT", "namespaces/depot");
  const revision = String((await muster.call("PUT", file, "pool: 2")).revision);
  const report = (client: string, restart: boolean) =>
    muster.call(
      "PUT",
      `namespaces/depot/reports/till.yaml?revision=${revision}&restart=${String(restart)}`,
      undefined,
      { "Muster-Client": client },
    );
  for (const client of ["till-1", "till-2"]) {
    await muster.call("GET", file, undefined, { "Muster-Client": client });
    await watch(file, client);
    await report(client, client === "till-2");
  }
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/depot/applications/till?tab=instances");
  await page.getByRole("row", { name: /till-2.*needs restart/ }).waitFor();
  await browser.go("/ns/depot/configs");
  await page.getByRole("row", { name: /till.yaml.*1 needs restart/ }).waitFor();
  await browser.go("/ns/depot/configs/till.yaml?tab=listeners");
  await page.getByRole("row", { name: /till-1 up to date/ }).waitFor();
  await page.getByRole("row", { name: /till-2 needs restart/ }).waitFor();
  await report("till-2", false);
  await page.getByText("2 up to date").waitFor();
  browser.expectNoErrors();
});
