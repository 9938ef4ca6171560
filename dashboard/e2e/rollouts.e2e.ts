import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import type { Visitor } from "./browser";
import { agree, write } from "./editing";
import { Stage } from "./stage";

const stage = Stage.of();
const START = "Start canary";

beforeAll(async () => {
  await stage.muster.call("PUT", "namespaces/shop");
});

function publish(name: string, content: string): Promise<unknown> {
  return stage.muster.call("PUT", `namespaces/shop/configs/${name}`, content);
}

function published(name: string): Promise<unknown> {
  return stage.muster.call("GET", `namespaces/shop/configs/${name}`);
}

/** Edits the item and selects a canary rollout in the publish dialog. */
async function giveFirst({ page }: Visitor, name: string, text: string): Promise<void> {
  await write(page, name, text);
  await page.keyboard.press("Control+s");
  await page.getByRole("dialog").getByLabel("Roll out as a canary").check();
}

/** Reports that the client applied the canary or current release, or failed to. */
async function say(client: string, name: string, failed?: string): Promise<void> {
  const told = await stage.muster.call("GET", `namespaces/shop/reports/${name}`);
  const revision = String(told.ofRollout ?? told.current);
  const query = new URLSearchParams({ revision, ...(failed !== undefined && { failed }) });
  await stage.muster.call("PUT", `namespaces/shop/reports/${name}?${query}`, undefined, {
    "Muster-Client": client,
  });
}

test("a canary is started, halted by a failure and promoted", async () => {
  const name = "first.yaml";
  await publish(name, "pool: 8\n");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go(`/ns/shop/configs/${name}`);
  await giveFirst(visitor, name, "pool: 16\n");
  await visitor.inspect("publish-steps");
  await agree(page, START, "careful");
  await page.getByRole("tab", { name: /Rollout/ }).waitFor();
  await page.getByText("Next step: 25%").waitFor();
  expect(await published(name)).toContain("pool: 8");

  // A reported failure makes the leader halt the rollout.
  await say("cart-1", name, "no pool");
  await page.getByText("All clients receive the published release").waitFor();
  await page.getByRole("list", { name: "Failed clients" }).getByText("no pool").waitFor();
  await visitor.inspect("item-rollout");

  await visitor.go("/");
  await page.getByText(`shop/${name}: rollout halted`).waitFor();
  await visitor.inspect("overview-halted");
  await page
    .getByRole("list", { name: "Configuration alerts" })
    .getByRole("link", { name })
    .click();
  await page.getByRole("button", { name: "Promote" }).click();
  await expect.poll(() => published(name)).toContain("pool: 16");
  visitor.expectNoComplaints();
});

test("a canary targets clients by label, and targeting can be tested", async () => {
  const name = "zones.yaml";
  await publish(name, "pool: 8\n");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go(`/ns/shop/configs/${name}`);
  await giveFirst(visitor, name, "pool: 16\n");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Canary strategy").selectOption("By labels");
  const whom = dialog.getByLabel("Canary target");
  expect(await dialog.getByRole("button", { name: START }).isDisabled()).toBe(true);
  await whom.fill("zone in a");
  await dialog.getByRole("button", { name: START }).click();
  await expect.poll(() => whom.getAttribute("aria-invalid")).toBe("true");
  await visitor.inspect("publish-first");
  await whom.fill("zone=a");
  await agree(page, START);

  const labels = page.getByLabel("Client labels");
  await labels.fill("zone=b");
  await verdict(page, /^Not targeted .*zone=a/);
  await labels.fill("zone");
  await expect.poll(() => labels.getAttribute("aria-invalid")).toBe("true");
  await labels.fill("version=2, zone=a");
  await verdict(page, /^Targeted \S/);
  await visitor.inspect("item-given");
  await page.reload();
  await verdict(page, /^Targeted \S/);
  visitor.expectNoComplaints();
});

test("a rollout is paused, resumed and aborted", async () => {
  const name = "web/paused.yaml";
  await publish(name, "pool: 8\n");
  const rollout = `namespaces/shop/rollouts/${name}`;
  await stage.muster.call("PUT", `${rollout}?steps=25:1h,100`, "pool: 16\n");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go(`/ns/shop/configs/${name}?tab=rollout`);
  await page.getByText("Next step: 100% in").waitFor();

  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("tab", { name: "Rollout paused (25%)" }).waitFor();
  expect(await page.getByText("Next step: 100% in").count()).toBe(0);
  await visitor.inspect("item-rollout-paused");

  await visitor.go("/ns/shop/configs");
  await page.getByText("1 rollout", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Folder web" }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).waitFor();
  await visitor.inspect("configs-rollouts");
  await page.getByRole("button", { name: "List", exact: true }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).click();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByText("Next step: 100% in").waitFor();

  await page.getByRole("button", { name: "Abort" }).click();
  await page.getByText(`Aborted the rollout of ${name}`).waitFor();
  await page.getByRole("tab", { name: /Rollout/ }).waitFor({ state: "detached" });
  await expect(stage.muster.call("GET", rollout)).rejects.toThrow("unknown-rollout");
  expect(await published(name)).toContain("pool: 8");
  visitor.expectNoComplaints();
});

function verdict(page: Page, hasText: RegExp): Promise<void> {
  return page.getByRole("status").filter({ hasText }).waitFor();
}
