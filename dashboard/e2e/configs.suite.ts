import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const ITEM_COUNT = 3_000;

async function publish(namespace: string, name: string, content: string, query = "") {
  await env.muster.call("PUT", `namespaces/${namespace}/configs/${name}?${query}`, content, {
    "Content-Type": "application/x-www-form-urlencoded",
  });
}

async function populate(namespace: string) {
  await env.muster.call("PUT", `namespaces/${namespace}`);
  const pay = "author=ann&message=more+connections&owner=team-pay&labels=team%3Dpay,zone%3Deu";
  await publish(namespace, "application.yaml", "timeout: 5\nretries: 3\n", "author=ben");
  await publish(namespace, "checkout/application.yaml", "db:\n  pool: 8\n", pay);
  await publish(namespace, "checkout/application-prod.yaml", "db:\n  pool: 64\n", pay);
  await publish(namespace, "checkout/eu/limits.json", '{"max": 5}', "author=ann&owner=team-pay");
  await publish(namespace, "search/synonyms.txt", "tv, television\n", "author=cleo");
  await publish(namespace, "search/application.properties", "index.shards=4\n", "author=cleo");
}

const items = async (namespace: string, query = "") => {
  const page = await env.muster.call("GET", `namespaces/${namespace}/configs?${query}`);
  return (page.items as { name: string }[]).map(({ name }) => name);
};

test("an empty cluster shows the first steps", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  const step = (name: string) => page.getByRole("region", { name });
  await step("Create a namespace").getByRole("button", { name: "Create", exact: true }).click();
  await step("Create a namespace").getByText("Done").waitFor();
  await step("Publish a configuration").getByRole("button", { name: "Publish" }).click();
  await step("Publish a configuration").getByText("Done").waitFor();
  await browser.checkAccessibility("first-steps");
  await step("Register an instance").getByRole("button", { name: "Register" }).click();
  await step("Register an instance").getByText("Done").waitFor();

  expect(await items("shop")).toEqual(["checkout/application.yaml"]);
  const services = await env.muster.call("GET", "namespaces/shop/services");
  expect(services.services).toMatchObject([{ name: "cart", instances: 1 }]);
  browser.expectNoErrors();
});

test("a namespace is created, edited and deleted with its contents", async () => {
  await env.muster.call("PUT", "namespaces/billing", { description: "invoices and dunning" });
  await env.muster.call("PUT", "namespaces/shop-prod", {
    description: "the web shop, for customers",
  });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.getByRole("button", { name: "New namespace" }).click();
  await page.getByRole("dialog").getByRole("textbox", { name: /^Name/ }).fill("search");
  await page.getByRole("textbox", { name: "Description" }).fill("indexes");
  await page.getByLabel("Maximum releases per item").fill("20");
  await page.getByRole("button", { name: "Create" }).click();
  await page.getByRole("row", { name: /search indexes/ }).waitFor();
  await browser.checkAccessibility("namespaces");

  await page.getByRole("button", { name: "Edit search" }).click();
  await page.getByRole("textbox", { name: "Description" }).fill("indexes and synonyms");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("row", { name: /search indexes and synonyms .*20 releases/ }).waitFor();
  expect(await env.muster.call("GET", "namespaces/search")).toMatchObject({
    description: "indexes and synonyms",
    history: { releasesMax: 20, days: null },
  });

  await page.getByRole("button", { name: "Delete search" }).click();
  await page.getByText(/its contents: 0 items/).waitFor();
  await publish("search", "synonyms.txt", "tv, television");
  await page.getByLabel("Type search to confirm").fill("search");
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByText(/contents changed/).waitFor();
  await page.getByText(/its contents: 1 item /).waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.getByRole("row", { name: /search/ }).waitFor({ state: "detached" });
  await expect(env.muster.call("GET", "namespaces/search")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("frozen and review-required namespaces are marked", async () => {
  const freeze = (from: string) => [{ from, until: "2091-01-01T00:00:00Z", reason: "stocktaking" }];
  await populate("locked");
  await env.muster.call("PUT", "namespaces/locked", {
    approvals: 2,
    freezes: freeze("2020-01-01T00:00:00Z"),
  });
  await env.muster.call("PUT", "namespaces/later", { freezes: freeze("2090-01-01T00:00:00Z") });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.getByRole("row", { name: /locked.*frozen.*review required/i }).waitFor();
  expect(await page.getByRole("row", { name: /later/ }).textContent()).not.toMatch(
    /frozen|review/i,
  );

  for (const [screen, name] of [
    ["applications/cart", "cart"],
    ["configs/application.yaml", "application.yaml"],
    ["configs", "Configs"],
  ] as const) {
    await browser.go(`/ns/locked/${screen}`);
    await page.getByRole("heading", { level: 1, name }).waitFor();
    await page
      .getByRole("main")
      .getByText(/^frozen$/i)
      .waitFor();
    await page
      .getByRole("main")
      .getByText(/^review required$/i)
      .waitFor();
  }
  await page
    .getByRole("main")
    .getByTitle(/stocktaking/)
    .waitFor();
  await page.getByRole("button", { name: "Import" }).first().waitFor();
  await browser.checkAccessibility("configs-frozen");
  browser.expectNoErrors();
});

test("folders expand in place and show item details", async () => {
  await populate("store");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/store/configs");
  await page.getByRole("button", { name: "Folder checkout" }).click();
  await page.getByRole("button", { name: "Folder eu" }).click();
  await page
    .getByRole("row", { name: /application-prod.yaml YAML 15 B 1 .* by ann .*team-pay/ })
    .waitFor();
  await page.getByRole("row", { name: /limits.json JSON/ }).waitFor();
  await browser.checkMainView("configs-folders");

  // Another client's change appears without a reload.
  await publish("store", "checkout/eu/taxes.json", "{}", "author=dan");
  await page.getByRole("row", { name: /taxes.json JSON 2 B .* by dan/ }).waitFor();

  await page.getByRole("link", { name: "Open checkout" }).click();
  await page.getByRole("heading", { name: "checkout" }).waitFor();
  await page.getByRole("button", { name: "Folder search" }).waitFor({ state: "detached" });
  browser.expectNoErrors();
});

test("a long folder name does not hide the entry count", async () => {
  const folder = "a-name-that-says-all-".repeat(10);
  await env.muster.call("PUT", "namespaces/long");
  await publish("long", `${folder}/a.yaml`, "a: 1");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/long/configs");
  const cell = page.locator(".muster-cell", { hasText: folder });
  const [around, beside] = await Promise.all([
    cell.boundingBox(),
    cell.getByText("1 entry").boundingBox(),
  ]);
  const rightOf = (box: typeof around) => (box?.x ?? NaN) + (box?.width ?? NaN);
  expect(rightOf(beside)).toBeLessThanOrEqual(rightOf(around));
  await browser.checkAccessibility("configs-long-folder");
});

test("items are found by name, by content and by label", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const rows = page.getByRole("table", { name: "Items" }).getByRole("link", { name: /\./ });
  await browser.go("/ns/store/configs");
  await page.getByRole("button", { name: "Folder checkout" }).waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("APPLICATION");
  await expect.poll(() => rows.allTextContents()).toHaveLength(4);
  await page.getByLabel("Search content").fill("pool: 64");
  await expect.poll(() => rows.allTextContents()).toEqual(["checkout/application-prod.yaml"]);

  await browser.go("/ns/store/configs?label=team%3Dpay");
  await expect.poll(() => rows.allTextContents()).toHaveLength(2);
  await browser.checkAccessibility("configs-found");
  browser.expectNoErrors();
});

test("naming a new item opens its editor", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/store/configs?in=checkout");
  await page.getByRole("button", { name: "New item" }).click();
  await page
    .getByRole("dialog")
    .getByRole("textbox", { name: /^Name/ })
    .pressSequentially("flags.yaml");
  await page.keyboard.press("Enter");
  await page.waitForURL("**/#/ns/store/configs/checkout/flags.yaml?new=true");
});

test("a deleted item is restored", async () => {
  await publish("store", "old/banner.txt", "sale!", "author=cleo");
  const deletion = "namespaces/store/configs/old/banner.txt?author=cleo&message=the+sale+is+over";
  await env.muster.call("DELETE", deletion);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/store/configs?view=deleted");
  await page.getByRole("row", { name: /banner.txt .* by cleo the sale is over/ }).waitFor();
  await browser.checkAccessibility("configs-deleted");
  await page.getByRole("button", { name: "Restore old/banner.txt" }).click();
  await expect.poll(() => items("store", "prefix=old/")).toEqual(["old/banner.txt"]);
  browser.expectNoErrors();
});

test("a renamed folder and item keep their metadata and their history", async () => {
  await populate("moving");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  const confirm = dialog.getByRole("button", { name: "Rename", exact: true });
  await browser.go("/ns/moving/configs?in=checkout");
  await page.getByRole("button", { name: "Rename folder" }).click();
  await dialog.getByLabel("New name").fill("application.yaml");
  await dialog.getByText(/because it exists/).waitFor();
  expect(await confirm.isDisabled()).toBe(true);
  await dialog.getByLabel("New name").fill("pay");
  await dialog.getByText(/3 new/).waitFor();
  await browser.checkAccessibility("configs-rename");
  await confirm.click();
  await page.waitForURL("**/configs?in=pay");
  expect(await items("moving", "label=team%3Dpay")).toEqual([
    "pay/application-prod.yaml",
    "pay/application.yaml",
  ]);

  await browser.go("/ns/moving/configs/pay/eu/limits.json?tab=details");
  await page.getByRole("button", { name: "Rename item" }).click();
  await dialog.getByLabel("New name").fill("pay/limits.json");
  await confirm.click();
  await page.waitForURL("**/configs/pay/limits.json");
  await page.getByRole("tab", { name: "History" }).click();
  const releases = page.getByRole("list", { name: "Releases" });
  await releases.getByRole("button", { name: /^1 .* as checkout\/eu\/limits.json/ }).click();
  await page.getByRole("button", { name: "Roll back to release 1" }).waitFor();

  await browser.go("/ns/moving/configs/pay/eu/limits.json");
  await page.getByRole("link", { name: "pay/limits.json", exact: true }).click();
  await page.getByRole("heading", { level: 1, name: "pay/limits.json" }).waitFor();
});

test("a folder is deleted and restored as one change", async () => {
  await populate("tidy");
  const before = await items("tidy");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/tidy/configs?in=checkout");
  await page.getByRole("button", { name: "Delete folder" }).click();
  await dialog.getByText(/3 deleted/).waitFor();
  await dialog.getByRole("button", { name: "Delete", exact: true }).click();
  await page.waitForURL("**/ns/tidy/configs");
  expect(await items("tidy", "prefix=checkout/")).toEqual([]);

  await page.getByRole("button", { name: "Deleted", exact: true }).click();
  await page.getByRole("button", { name: /^Restore all .* checkout.application.yaml/ }).click();
  await dialog.getByRole("button", { name: "Roll back", exact: true }).click();
  await expect.poll(() => items("tidy")).toEqual(before);
});

test("a copy applies its preview, and is rejected if the preview is stale", async () => {
  await env.muster.call("PUT", "namespaces/store-prod");
  await publish("store-prod", "checkout/application.yaml", "db:\n  pool: 4\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/store/configs?in=checkout");
  await page.getByRole("button", { name: "Copy to" }).click();
  await page.getByLabel("Destination namespace").selectOption("store-prod");
  await page.getByRole("region", { name: "Changes of checkout/application.yaml" }).waitFor();
  await page.getByText("+  pool: 8").waitFor();
  await browser.checkAccessibility("configs-copy");

  await publish("store-prod", "checkout/application.yaml", "db:\n  pool: 5\n");
  await page.getByRole("button", { name: /Change \d items/ }).click();
  await page.getByText("Items changed after this preview").waitFor();
  await page.getByText("-  pool: 5").waitFor();
  expect(await items("store-prod")).toHaveLength(1);

  await page.getByRole("button", { name: /Change \d items/ }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  expect(await items("store-prod")).toEqual(await items("store", "prefix=checkout/"));
  browser.expectNoErrors();
});

test("thousands of items are imported from a file, and scrolled through", async () => {
  await env.muster.call("PUT", "namespaces/tenants");
  const keys = Array.from({ length: ITEM_COUNT }, (_, index) => ({
    key: `tenant-${String(index).padStart(5, "0")}/settings.json`,
    value: Buffer.from(`{"tenant": ${index}}`).toString("base64"),
    flags: 0,
  }));
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/tenants/configs");
  await page.getByRole("button", { name: "Import from" }).click();
  await page.locator("input[type=file]").setInputFiles({
    name: "consul.json",
    mimeType: "application/json",
    buffer: Buffer.from(JSON.stringify(keys)),
  });
  await page.getByText("3,000 new").waitFor();
  await page.getByRole("button", { name: "Change 3,000 items" }).click();
  await page.getByRole("dialog").waitFor({ state: "detached", timeout: 50_000 });

  await browser.go("/ns/tenants/configs?view=list");
  const table = page.getByRole("table", { name: "Items" });
  const viewport = table.getByRole("rowgroup", { name: "Items" });
  await expect
    .poll(
      async () => {
        await viewport.evaluate((element) => element.scrollTo(0, element.scrollHeight));
        return table.getByRole("link", { name: "tenant-02999/settings.json" }).count();
      },
      { timeout: 40_000 },
    )
    .toBe(1);
  expect(await table.getByRole("row").count()).toBeLessThan(60);
  await page.getByRole("row", { name: /tenant-02999/ }).waitFor();
  browser.expectNoErrors();
}, 120_000);

test("Export downloads a zip archive", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/store/configs?in=search");
  const downloading = page.waitForEvent("download");
  await page.getByRole("link", { name: "Export" }).click();
  const file = await (await downloading).path();
  expect((await readFile(file)).subarray(0, 2).toString()).toBe("PK");
});
