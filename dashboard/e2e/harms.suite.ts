import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { allowHarm, confirmDialog, editValue, write } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();

const DB = "db.host: db1\n";
const CART = "muster.include: shared/db.yaml\nmax: ${size}\nsize: 1\n";

/** Creates a namespace with these items, opens a window, and returns functions for both. */
async function setUp(namespace: string, items: Record<string, string>) {
  const api = (method: string, path: string, body?: unknown) =>
    env.muster.call(method, `namespaces/${namespace}${path}`, body);
  const put = (item: string, content: string) => api("PUT", `/configs/${item}`, content);
  await api("PUT", "");
  for (const [item, content] of Object.entries(items)) await put(item, content);
  const browser = await env.openWindow();
  const { page } = browser;
  return {
    api,
    put,
    browser,
    page,
    dialog: page.getByRole("dialog"),
    read: (item: string) => api("GET", `/configs/${item}`),
    go: (path: string) => browser.go(`/ns/${namespace}${path}`),
    /** Reads an application's configuration as a process, which then counts as running. */
    run: async (app: string) => {
      await env.muster.call("GET", `namespaces/${namespace}/effective/${app}`, undefined, {
        "Muster-Client": `${app}-1`,
      });
      await expect
        .poll(() => api("GET", `/applications/${app}`))
        .toMatchObject({ counts: { total: 1 } });
    },
  };
}

function timelineEntry(page: Page, hasText: string): Locator {
  return page.getByRole("list", { name: "Timeline" }).locator("> li").filter({ hasText });
}

async function chooseArchive(page: Page, name: string, buffer: Buffer): Promise<void> {
  await page.getByRole("button", { name: "Import", exact: true }).click();
  const mimeType = "application/octet-stream";
  await page.locator("input[type=file]").setInputFiles({ name, mimeType, buffer });
}

test("a file is emptied only once each harm is allowed, and the timeline says so", async () => {
  const { browser, page, dialog, go, read, run } = await setUp("emptied", {
    "shared/db.yaml": DB,
    "cart.yaml": CART,
  });
  await run("cart");
  await go("/configs/shared/db.yaml");
  await write(page, "shared/db.yaml", " ");
  await page.keyboard.press("Control+s");
  await allowHarm(page, "empty", "Publish");
  await confirmDialog(page, "Cancel");

  await write(page, "shared/db.yaml", "  ");
  await page.keyboard.press("Control+s");
  await allowHarm(page, "empty", "Publish");
  await dialog.getByText("-db.host: db1").waitFor();
  await browser.checkMainView("harms");
  expect(await read("shared/db.yaml")).toBe(DB);
  await confirmDialog(page, "Publish", "Start over");
  expect(await read("shared/db.yaml")).toBe("  ");

  await go("/applications/cart?tab=timeline");
  await timelineEntry(page, "Start over").getByText("allowed: empty").waitFor();
  browser.expectNoErrors();
});

test("a deletion that breaks a running application is refused, and then allowed", async () => {
  const { browser, page, dialog, go, read, run } = await setUp("broken", {
    "shared/db.yaml": DB,
    "cart.yaml": CART,
  });
  await run("cart");
  await go("/configs/shared/db.yaml?tab=details");
  await page.getByRole("button", { name: "Delete item" }).click();
  await dialog.getByText("Items: shared/db.yaml").waitFor();
  await dialog.getByText("Applications: cart").waitFor();
  await page.getByLabel("Type shared/db.yaml to confirm").fill("shared/db.yaml");
  await allowHarm(page, "break", "Delete");
  await browser.checkAccessibility("harms-deletion");
  await confirmDialog(page, "Delete");
  await expect(read("shared/db.yaml")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("a harmful value goes to review, and its reviewers see what was allowed", async () => {
  const { browser, page, dialog, go, read, run } = await setUp("reviewed", {
    "shared/db.yaml": DB,
    "cart.yaml": CART,
  });
  await run("cart");
  await go("/applications/cart?tab=values");
  await editValue(page, "size for no profile", "${max}");
  await dialog.getByRole("button", { name: "Add and review" }).click();
  await dialog.getByLabel("Open a change request").check();
  await allowHarm(page, "break", "Request change");
  await confirmDialog(page, "Request change");
  await page.getByRole("list", { name: "Allowed harms" }).getByText("break:").waitFor();
  await browser.checkAccessibility("harms-request");
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await expect.poll(() => read("cart.yaml")).toContain("${max}");
  browser.expectNoErrors();
});

test("a request that has become harmful is published once that is allowed", async () => {
  const { api, put, browser, page, dialog, go, read, run } = await setUp("later", {
    "shared/db.yaml": DB,
  });
  await api("POST", "/change-requests", { changes: [{ item: "shared/db.yaml", delete: true }] });
  await put("cart.yaml", CART);
  await run("cart");
  await go("/changes/1");
  await page.getByText("Applications: cart").waitFor();
  await page.getByRole("button", { name: "Schedule" }).click();
  await dialog.getByLabel("Publish at").fill(`${new Date().getFullYear() + 1}-01-01T12:00`);
  await allowHarm(page, "break", "Schedule");
  await confirmDialog(page, "Cancel");

  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await allowHarm(page, "break", "Publish");
  expect(await read("shared/db.yaml")).toBe(DB);
  await confirmDialog(page, "Publish");
  await expect(read("shared/db.yaml")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("a rebase that would overwrite a colleague's value is refused, and then allowed", async () => {
  const { api, put, browser, page, go, read } = await setUp("rebased", { "cart.yaml": "a: 1\n" });
  await api("POST", "/change-requests", { changes: [{ item: "cart.yaml", content: "a: 2\n" }] });
  await put("cart.yaml", "a: 99\n");
  await go("/changes/1");
  await page.getByRole("button", { name: "Rebase", exact: true }).click();
  await allowHarm(page, "overwrite", "Rebase");
  await confirmDialog(page, "Rebase");
  await page.getByRole("list", { name: "Allowed harms" }).getByText("overwrite:").waitFor();
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await expect.poll(() => read("cart.yaml")).toBe("a: 2\n");
  browser.expectNoErrors();
});

test("a rollback takes only the application's own files, or a shared one if allowed", async () => {
  const { put, browser, page, dialog, go, read, run } = await setUp("sharing", {
    "application.yaml": DB,
    "pay.yaml": "fee: 1\n",
    "cart.yaml?message=Good": "size: 1\n",
  });
  await put("application.yaml", "db.host: db2\n");
  await put("cart.yaml", "size: 2\n");
  await run("cart");
  await run("pay");
  await go("/applications/cart?tab=timeline");
  const rollBack = timelineEntry(page, "Good").getByRole("button", { name: "Roll back to here" });

  await rollBack.click();
  await dialog.getByText("Applications: pay").waitFor();
  expect(await dialog.textContent()).not.toMatch(/--no-shared|shared=false/);
  await browser.checkAccessibility("harms-rollback");
  await dialog.getByRole("button", { name: "Roll back only cart's own files" }).click();
  await dialog.getByRole("region", { name: "Harms" }).waitFor({ state: "detached" });
  await confirmDialog(page, "Roll back");
  expect(await read("cart.yaml")).toBe("size: 1\n");
  expect(await read("application.yaml")).toBe("db.host: db2\n");

  await rollBack.click();
  await allowHarm(page, "shared", "Roll back");
  await dialog.getByRole("button", { name: "Roll back", exact: true }).click();
  await expect.poll(() => read("application.yaml")).toBe(DB);
  browser.expectNoErrors();
});

test("a rollback across a password's rotation is refused, and then allowed", async () => {
  const { put, browser, page, go, read } = await setUp("rotated", {
    "cart-prod.yaml?secret=true": "password: old\n",
    "cart.yaml?message=Good": "size: 1\n",
  });
  await put("cart-prod.yaml", "password: new\n");
  await put("cart.yaml", "size: 2\n");
  await go("/applications/cart?tab=timeline");
  await timelineEntry(page, "Good").getByRole("button", { name: "Roll back to here" }).click();
  await allowHarm(page, "secret", "Roll back");
  await confirmDialog(page, "Roll back");
  expect(await read("cart-prod.yaml")).toBe("password: old\n");
  browser.expectNoErrors();
});

test("an import that would delete every item is refused, and then allowed", async () => {
  const { api, browser, page, dialog, go } = await setUp("mirrored", {
    "cart.yaml": "size: 1\n",
    "pay.yaml": "fee: 1\n",
  });
  await go("/configs");
  const keys = [{ key: "banner.txt", value: btoa("Hello"), flags: 0 }];
  await chooseArchive(page, "consul.json", Buffer.from(JSON.stringify(keys)));
  await dialog.getByText("Delete items missing from the archive").click();
  await dialog.getByText("Items: cart.yaml, pay.yaml").waitFor();
  await allowHarm(page, "delete", "Change 3 items");
  await confirmDialog(page, "Change 3 items");
  expect(await api("GET", "/configs")).toMatchObject({ items: [{ name: "banner.txt" }] });
  browser.expectNoErrors();
});

test("an import offers the options that its errors recommend", async () => {
  const { api, page, dialog, go } = await setUp("recommended", { "pay.yaml": "fee: 1\n" });
  await go("/configs");
  // btoa encodes a text as ISO-8859-1.
  const keys = [
    { key: "build.yaml", value: btoa("version: @project.version@") },
    { key: "city.properties", value: btoa("city=Köln") },
  ];
  await chooseArchive(page, "consul.json", Buffer.from(JSON.stringify(keys)));
  await dialog.getByText("use invalid=keep").first().waitFor();
  await dialog.getByLabel("Charset").fill("ISO-8859-1");
  await dialog.getByText("(invalid=keep)").click();
  await dialog.getByText("+city=Köln").waitFor();
  await confirmDialog(page, "Change 2 items");
  expect(await api("GET", "/properties/city.properties?key=city")).toMatchObject({ value: "Köln" });
});

test("an import that lacks a secret layer is refused, and then allowed", async () => {
  const { put } = await setUp("exported", { "cart.yaml": "password: development\n" });
  await put("cart-prod.yaml?secret=true", "password: real\n");
  const archive = await fetch(`${env.muster.url}/api/v1/namespaces/exported/export`);
  const { browser, page, go, read } = await setUp("imported", { "pay.yaml": "fee: 1\n" });
  await go("/configs");
  await chooseArchive(page, "exported.zip", Buffer.from(await archive.arrayBuffer()));
  await allowHarm(page, "secret", "Change 1 item");
  await confirmDialog(page, "Change 1 item");
  expect(await read("cart.yaml")).toBe("password: development\n");
  browser.expectNoErrors();
});
