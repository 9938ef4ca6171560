import { afterEach, expect, test } from "vitest";
import { Stage } from "./stage";

const stage = Stage.of();
const item = "namespaces/shop/configs/checkout.yaml";

/** Keeps the streams open until the test ends. An unreferenced one can be garbage-collected. */
let streams: Response[] = [];

async function follow(path: string, client: string): Promise<void> {
  const headers = { Accept: "text/event-stream", "Muster-Client": client };
  streams.push(await fetch(`${stage.muster.url}/api/v1/${path}`, { headers }));
}

afterEach(async () => {
  for (const stream of streams) await stream.body?.cancel();
  streams = [];
});

test("lists and filters clients and their watches", async () => {
  const { muster } = stage;
  await muster.call("PUT", "namespaces/shop");
  await muster.call("PUT", item, "a: 1");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/clients");
  await page.getByRole("heading", { name: "No connected clients" }).waitFor();

  for (const name of ["cart-1", "cart-2", "payment-1"]) await follow(item, name);
  await page.getByRole("button", { name: "Details" }).first().waitFor();
  await expect.poll(() => page.getByRole("row", { name: /up to date/ }).count()).toBe(3);
  await page
    .getByRole("row", { name: /cart-1/ })
    .getByRole("button")
    .click();
  await page.getByRole("link", { name: "shop/checkout.yaml" }).waitFor();
  await visitor.inspect("clients");

  await page.getByRole("searchbox").or(page.getByRole("textbox")).first().fill("payment");
  await expect.poll(() => page.getByRole("row", { name: /cart-/ }).count()).toBe(0);
  await page.getByText("Outdated only").click();
  await page.getByRole("heading", { name: "No matching clients" }).waitFor();

  await visitor.go("/ns/shop/configs/checkout.yaml?tab=listeners");
  await page.getByRole("row", { name: /cart-1 up to date release 1/ }).waitFor();
  await visitor.inspect("item-listeners");
  visitor.expectNoComplaints();
});

test("counts namespace listeners in item lists", async () => {
  const { muster } = stage;
  await muster.call("PUT", "namespaces/whole");
  await muster.call("PUT", "namespaces/whole/configs/search/synonyms.yaml", "tv: television");
  await follow("namespaces/whole/configs", "cart-1");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/whole/configs?view=list");
  await page.getByText("Namespace listeners: 1 up to date").waitFor();
  await page.getByRole("row", { name: /synonyms.*1 via folder/ }).waitFor();
  await visitor.go("/ns/whole/configs?in=search");
  await page.getByRole("row", { name: /synonyms.*1 via folder/ }).waitFor();
  visitor.expectNoComplaints();
});
