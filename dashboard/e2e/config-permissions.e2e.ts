import { beforeAll, expect, test } from "vitest";
import type { BrowserWindow } from "./browser";
import { confirmDialog, write } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(1, "-Dmuster.access.tokens-on-loopback=true");
const ACTIONS =
  /^(New (item|namespace)|Create|Import|Copy to|Edit|Delete |Restore|Recreate|Publish|Save|Add schema|Roll back|Abort|Pause|Promote|Enable)/;

async function asAdmin(method: string, path: string, body?: unknown) {
  const headers = { Authorization: `Bearer ${await env.muster.adminToken()}` };
  return env.muster.call(method, path, body, headers);
}

beforeAll(async () => {
  await asAdmin("PUT", "namespaces/shop", { appNamedLayers: false });
  for (const item of ["cart.yaml", "web/site.yaml", "old.yaml"]) {
    await asAdmin("PUT", `namespaces/shop/configs/${item}`, "pool: 1\n");
  }
  await asAdmin("PUT", "namespaces/shop/configs/cart.yaml", "pool: 2\n");
  await asAdmin("PUT", "namespaces/shop/rollouts/cart.yaml?clients=cart-1", "pool: 3\n");
  await asAdmin("DELETE", "namespaces/shop/configs/old.yaml");
  const grants = [{ verbs: ["publish"], on: "/namespaces/shop/configs/web" }];
  await asAdmin("PUT", "access/roles/web", { grants });
});

async function signIn(name: string, roles: readonly string[]): Promise<BrowserWindow> {
  const { token } = await asAdmin("POST", "access/tokens", { name, roles });
  const browser = await env.openWindow();
  await browser.page.setExtraHTTPHeaders({ Authorization: `Bearer ${String(token)}` });
  return browser;
}

function actionsOf({ page }: BrowserWindow): Promise<string[]> {
  return page.getByRole("button", { name: ACTIONS }).allTextContents();
}

test("a reader is offered no write actions", async () => {
  const browser = await signIn("viewer", ["reader"]);
  const { page } = browser;
  for (const [path, loaded] of [
    ["/namespaces", "100 releases"],
    ["/ns/shop/configs", "cart.yaml"],
    ["/ns/shop/configs?view=deleted", "old.yaml"],
    ["/ns/shop/configs/old.yaml", "This item was deleted"],
    ["/ns/shop/configs/cart.yaml?tab=history", "1 property"],
    ["/ns/shop/configs/cart.yaml?tab=rollout", "Test targeting"],
    ["/ns/shop/configs/cart.yaml?tab=details", "No JSON Schema"],
    ["/ns/shop/configs/cart.yaml", "read-only"],
  ] as const) {
    await browser.go(path);
    await page.getByText(loaded).waitFor();
    expect(await actionsOf(browser), path).toEqual([]);
  }
  const editor = page.getByRole("textbox", { name: "Content of cart.yaml" });
  expect(await editor.getAttribute("aria-readonly")).toBe("true");

  await browser.go("/ns/shop/effective?app=cart");
  await page.getByRole("button", { name: "Preview changes" }).click();
  await page.getByRole("row", { name: "pool not set 2" }).waitFor();
  expect(await actionsOf(browser)).toEqual([]);
  browser.expectNoErrors();
});

test("a folder's publisher can write only there, and is not asked for a name", async () => {
  const browser = await signIn("web-team", ["reader", "web"]);
  const { page } = browser;
  await browser.go("/ns/shop/configs");
  await expect.poll(() => actionsOf(browser)).toEqual(["New item"]);
  await page.getByRole("button", { name: "New item" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("flags.yaml");
  expect(await dialog.getByRole("button", { name: "Continue" }).isDisabled()).toBe(true);
  await dialog.getByLabel("Name").fill("web/flags.yaml");
  await confirmDialog(page, "Continue");

  await write(page, "web/flags.yaml", "beta: true\n");
  await page.keyboard.press("Control+s");
  await dialog.getByLabel("Message").waitFor();
  expect(await dialog.getByLabel("Your name").count()).toBe(0);
  await confirmDialog(page, "Create");
  await page.getByText(/release 1, .* by .*web-team/).waitFor();
  browser.expectNoErrors();
});
