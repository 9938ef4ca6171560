import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import type { BrowserWindow } from "./browser";
import { confirmDialog, write } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();
const START = "Start canary";

beforeAll(async () => {
  await env.muster.call("PUT", "namespaces/shop");
});

function publish(name: string, content: string): Promise<unknown> {
  return env.muster.call("PUT", `namespaces/shop/configs/${name}`, content);
}

function published(name: string): Promise<unknown> {
  return env.muster.call("GET", `namespaces/shop/configs/${name}`);
}

/** Edits the item and selects a canary rollout in the publish dialog. */
async function prepareCanary({ page }: BrowserWindow, name: string, text: string): Promise<void> {
  await write(page, name, text);
  await page.keyboard.press("Control+s");
  await page.getByRole("dialog").getByLabel("Roll out as a canary").check();
}

/** Reports that the client applied the canary or current release, or failed to. */
async function sendReport(client: string, name: string, failed?: string): Promise<void> {
  const reports = await env.muster.call("GET", `namespaces/shop/reports/${name}`);
  const revision = String(reports.ofRollout ?? reports.current);
  const query = new URLSearchParams({ revision, ...(failed !== undefined && { failed }) });
  await env.muster.call("PUT", `namespaces/shop/reports/${name}?${query}`, undefined, {
    "Muster-Client": client,
  });
}

test("a canary is started, halted by a failure and promoted", async () => {
  const name = "first.yaml";
  await publish(name, "pool: 8\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await prepareCanary(browser, name, "pool: 16\n");
  await browser.checkAccessibility("publish-steps");
  await confirmDialog(page, START, "careful");
  await page.getByRole("tab", { name: /Rollout/ }).waitFor();
  await page.getByText("Next step: 25%").waitFor();
  expect(await published(name)).toContain("pool: 8");

  // A reported failure makes the leader halt the rollout.
  await sendReport("cart-1", name, "no pool");
  await page.getByText("All clients receive the published release").waitFor();
  await page.getByRole("list", { name: "Failed clients" }).getByText("no pool").waitFor();
  await browser.checkAccessibility("item-rollout");

  await browser.go("/");
  await page.getByText(`shop/${name}: rollout halted`).waitFor();
  await browser.checkAccessibility("overview-halted");
  await page
    .getByRole("list", { name: "Configuration alerts" })
    .getByRole("link", { name })
    .click();
  await page.getByRole("button", { name: "Promote" }).click();
  await expect.poll(() => published(name)).toContain("pool: 16");
  browser.expectNoErrors();
});

test("a canary targets clients by label, and targeting can be tested", async () => {
  const name = "zones.yaml";
  await publish(name, "pool: 8\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await prepareCanary(browser, name, "pool: 16\n");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Canary strategy").selectOption("By labels");
  const target = dialog.getByLabel("Canary target");
  expect(await dialog.getByRole("button", { name: START }).isDisabled()).toBe(true);
  await target.fill("zone in a");
  await dialog.getByRole("button", { name: START }).click();
  await expect.poll(() => target.getAttribute("aria-invalid")).toBe("true");
  await browser.checkAccessibility("publish-first");
  await target.fill("zone=a");
  await confirmDialog(page, START);

  const labels = page.getByLabel("Client labels");
  await labels.fill("zone=b");
  await expectTargeting(page, /^Not targeted .*zone=a/);
  await labels.fill("zone");
  await expect.poll(() => labels.getAttribute("aria-invalid")).toBe("true");
  await labels.fill("version=2, zone=a");
  await expectTargeting(page, /^Targeted \S/);
  await browser.checkAccessibility("item-targeting");
  await page.reload();
  await expectTargeting(page, /^Targeted \S/);
  browser.expectNoErrors();
});

test("a rollout is paused, resumed and aborted", async () => {
  const name = "web/paused.yaml";
  await publish(name, "pool: 8\n");
  const rollout = `namespaces/shop/rollouts/${name}`;
  await env.muster.call("PUT", `${rollout}?steps=25:1h,100`, "pool: 16\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}?tab=rollout`);
  await page.getByText("Next step: 100% in").waitFor();

  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("tab", { name: "Rollout paused (25%)" }).waitFor();
  expect(await page.getByText("Next step: 100% in").count()).toBe(0);
  await browser.checkAccessibility("item-rollout-paused");

  await browser.go("/ns/shop/configs");
  await page.getByText("1 rollout", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Folder web" }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).waitFor();
  await browser.checkAccessibility("configs-rollouts");
  await page.getByRole("button", { name: "List", exact: true }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).click();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByText("Next step: 100% in").waitFor();

  await page.getByRole("button", { name: "Abort" }).click();
  await page.getByText(`Aborted the rollout of ${name}`).waitFor();
  await page.getByRole("tab", { name: /Rollout/ }).waitFor({ state: "detached" });
  await expect(env.muster.call("GET", rollout)).rejects.toThrow("unknown-rollout");
  expect(await published(name)).toContain("pool: 8");
  browser.expectNoErrors();
});

function expectTargeting(page: Page, hasText: RegExp): Promise<void> {
  return page.getByRole("status").filter({ hasText }).waitFor();
}
