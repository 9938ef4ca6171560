import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import type { BrowserWindow } from "./browser";
import { NARROW, WIDE } from "./browser";
import { confirmDialog, write } from "./editing";
import { TestEnvironment } from "./environment";
import { startCommand, startGitServer } from "./pipeline/programs";

const env = TestEnvironment.shared();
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
  await confirmDialog(page, START, "careful");
  await page.getByRole("listitem", { name: "Canary 5%: current" }).waitFor();
  await browser.go(`/ns/shop/configs/${name}?tab=rollout`);
  await page.getByText("goes to 25%").waitFor();
  expect(await published(name)).toContain("pool: 8");

  // A reported failure makes the leader halt the rollout.
  await sendReport("cart-1", name, "no pool");
  await page.getByText("Danger alert:Rollout halted").waitFor();
  await page.getByRole("list", { name: "Failed clients" }).getByText("no pool").waitFor();
  await browser.checkAccessibility("item-rollout");

  await browser.go("/");
  const concern = page.getByRole("list", { name: "Needs attention" });
  await concern.getByText("halted", { exact: true }).waitFor();
  await concern.getByRole("link", { name: "first", exact: true }).click();
  await page.getByRole("button", { name: "Publish to all" }).click();
  await confirmDialog(page, "Publish to all");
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
  await page.getByText("goes to all processes in").waitFor();

  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("tab", { name: "Rollout paused (25%)" }).waitFor();
  expect(await page.getByText("goes to all processes in").count()).toBe(0);
  await browser.checkAccessibility("item-rollout-paused");

  await browser.go("/ns/shop/configs");
  await page.getByText("1 rollout", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Folder web" }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).waitFor();
  await browser.checkAccessibility("configs-rollouts");
  await page.setViewportSize(NARROW);
  const file = page.locator(".config-node:has(.config-rollout) > a").first();
  expect(await file.evaluate((link) => link.scrollWidth - link.clientWidth)).toBe(0);
  await page.setViewportSize(WIDE);
  await page.getByRole("button", { name: "List", exact: true }).click();
  await page.getByRole("link", { name: "rollout paused (25%)" }).click();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByText("goes to all processes in").waitFor();

  await page.getByRole("button", { name: "Abort" }).click();
  await confirmDialog(page, "Abort");
  await page.getByText(`Aborted the rollout of ${name}`).waitFor();
  await page.getByRole("tab", { name: /Rollout/ }).waitFor({ state: "detached" });
  await expect(env.muster.call("GET", rollout)).rejects.toThrow("unknown-rollout");
  expect(await published(name)).toContain("pool: 8");
  browser.expectNoErrors();
});

function production(method: string, path: string, body?: unknown, client?: string) {
  const headers: Record<string, string> = client === undefined ? {} : { "Muster-Client": client };
  return env.muster.call(method, `namespaces/production${path}`, body, headers);
}

/** Starts four instances of an application for each canary that 25% selects, and returns those. */
async function startInstances(application: string, canaryCount: number): Promise<string[]> {
  const ids = Array.from({ length: 4 * canaryCount }, (_, index) => `${application}-${index + 1}`);
  for (const [index, id] of ids.entries()) {
    const address = `10.0.${application.length}.${index + 1}`;
    const instance = { address, port: 80, ttlSeconds: 600 };
    await production("PUT", `/services/${application}/instances/${id}`, instance);
    await production("GET", `/effective/${application}`, undefined, id);
  }
  const canaries = async () => {
    const targets = ids.map((id) => production("GET", `/rollouts/cart.yaml?client=${id}`));
    const given = await Promise.all(targets);
    return ids.filter((_, index) => given[index]?.given === true);
  };
  await expect.poll(canaries).toHaveLength(canaryCount);
  return canaries();
}

async function reportCanary(client: string, item: string, result = ""): Promise<void> {
  const revision = String((await production("GET", `/reports/${item}`)).ofRollout);
  await production("PUT", `/reports/${item}?revision=${revision}${result}`, undefined, client);
}

test("a commit halts, is retried, published and rolled back on one page", async () => {
  const git = await startGitServer();
  const before = {
    "cart.yaml": "db:\n  pool: 16\n  timeout: 5s\n",
    "payment.yaml": "provider:\n  retries: 3\n",
    "legacy.yaml": "enabled: false\n",
  };
  await git.pushFiles(before, "Add the shop");
  await production("PUT", "", { appNamedLayers: true });
  const source = { url: git.url, ref: "main", intervalSeconds: 1 };
  await production("PUT", "/source", source);
  await expect.poll(() => production("GET", "/configs/cart.yaml")).toBe(before["cart.yaml"]);
  await production("PUT", "/source", { ...source, rollout: { steps: "25:30m,50:1h,100" } });
  await production("PUT", "", { approvals: 1 });
  const commit = await git.pushFiles(
    {
      "cart.yaml": "db:\n  pool: 0\n  timeout: 2s\n",
      "payment.yaml": "provider:\n  retries: 5\n",
      "search.yaml": "index:\n  shards: 4\n",
      "legacy.yaml": null,
    },
    "Tighten the database limits for the sale",
  );
  await expect
    .poll(() => production("POST", "/change-requests/1?action=approve&version=1&author=Bob"))
    .toBeDefined();
  const pipeline = startCommand(env.muster.url, "source", "sync", "--wait", "-n", "production");

  const browser = await env.openWindow();
  const { page } = browser;
  const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const stage = (name: string) => page.getByRole("listitem", { name }).waitFor();
  const application = (name: string) =>
    page
      .getByRole("list", { name: "Canary progress" })
      .getByRole("listitem")
      .filter({ hasText: name });
  await browser.go("/ns/production/changes/1");
  await page.getByRole("link", { name: `Commit ${commit.slice(0, 10)}` }).waitFor();
  await page.getByText("4 items by Ann").waitFor();
  await click("Publish");
  await stage("Canary 25%: current");
  await application("cart").getByText("not tried").waitFor();
  expect(await page.getByText("published", { exact: true }).count()).toBe(0);

  for (const id of await startInstances("payment", 3)) await reportCanary(id, "payment.yaml");
  for (const id of await startInstances("search", 2))
    await reportCanary(id, "search.yaml", "&restart=true");
  const [broken = ""] = await startInstances("cart", 2);
  await application("payment").getByText("3 applied").waitFor();
  await application("search").getByText("2 waiting for a restart").waitFor();
  await page.getByText("Restart one process of search").waitFor();
  await browser.checkAccessibility("change-running");
  await expect.poll(() => pipeline.output).toContain("payment: 3 applied");

  const reason = "db.pool must be at least 1";
  await reportCanary(broken, "cart.yaml", `&failed=${encodeURIComponent(reason)}`);
  await stage("Canary 25%: failed");
  await page.getByRole("row", { name: `${broken} cart.yaml ${reason}` }).waitFor();
  await application("cart").getByText("failing").waitFor();
  await page.getByText("+  pool: 0").waitFor();
  // Only a commit can correct a commit.
  expect(await page.getByRole("button", { name: /correct/i }).count()).toBe(0);
  await browser.checkAccessibility("change-halted");
  await expect.poll(() => pipeline.exitCode).toBe(3);
  expect(pipeline.output).toMatch(new RegExp(`${broken} +cart.yaml +${reason}`));

  // The overview and the list of open requests each show the change once.
  await browser.go("/");
  await page.getByText("cart, legacy, payment and 1 more in production").waitFor();
  await browser.go("/ns/production/changes");
  await page
    .getByRole("row", { name: /Tighten.*halted/ })
    .getByRole("link")
    .click();
  await click("Resume");
  await stage("Canary 25%: current");
  await production("PUT", "", { approvals: 0 });
  await click("Publish to all");
  await confirmDialog(page, "Publish to all");
  await stage("All clients: done");
  expect(await production("GET", "/configs/search.yaml")).toContain("shards");
  await page.getByText("+  pool: 0").waitFor();

  await click("Roll back");
  await page.getByRole("list", { name: "Warnings" }).getByText(/Git/).waitFor();
  await confirmDialog(page, "Roll back");
  await page.getByText("rolled back", { exact: true }).waitFor();
  for (const [item, content] of Object.entries(before)) {
    expect(await production("GET", `/configs/${item}`)).toBe(content);
  }
  await expect(production("GET", "/configs/search.yaml")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("the canary of a new item is aborted, and another is published untried", async () => {
  const name = "fresh.yaml";
  const browser = await env.openWindow();
  const { page } = browser;
  const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const startCanary = async () => {
    await browser.go(`/ns/shop/configs/${name}?new=true`);
    await prepareCanary(browser, name, "pool: 1\n");
    await confirmDialog(page, START);
    await page.getByText("rolling out", { exact: true }).waitFor();
  };
  await startCanary();
  await browser.go(`/ns/shop/configs/${name}?tab=rollout`);
  await page.getByText("Does not exist").waitFor();
  await page.getByRole("link", { name: /^change request \d/ }).click();
  await click("Abort");
  await confirmDialog(page, "Abort");
  await page.getByText("aborted", { exact: true }).waitFor();
  expect(await page.getByRole("button", { name: "Roll back" }).count()).toBe(0);
  await expect(published(name)).rejects.toThrow("404");

  await startCanary();
  await click("Publish to all");
  await confirmDialog(page, "Publish to all");
  await page.getByText("before every application had tried it").waitFor();
  expect(await published(name)).toContain("pool: 1");

  await browser.go("/events?tab=configs&namespace=shop");
  await page
    .getByRole("row", { name })
    .getByRole("button", { name: /Roll back revision/ })
    .click();
  await confirmDialog(page, "Roll back");
  await expect(published(name)).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("the namespace's default rollout is preselected, and can be declined", async () => {
  const name = "default.yaml";
  const guarded = (method: string, path: string, body?: unknown) =>
    env.muster.call(method, `namespaces/guarded${path}`, body);
  await guarded("PUT", "", { rollout: { steps: "20:1h,100", bake: "10m" } });
  await guarded("PUT", `/configs/${name}`, "pool: 1\n");
  const browser = await env.openWindow();
  const { page } = browser;
  const edit = async (text: string) => {
    await browser.go(`/ns/guarded/configs/${name}`);
    await write(page, name, text);
    await page.keyboard.press("Control+s");
  };
  await edit("pool: 2\n");
  await page.getByRole("dialog").getByLabel("Roll out as a canary").uncheck();
  await confirmDialog(page, "Publish");
  expect(await guarded("GET", `/configs/${name}`)).toContain("pool: 2");
  await browser.go("/ns/guarded/applications/default?tab=timeline");
  await page.getByRole("button", { name: "End the bake time" }).click();
  await page.getByText(/Ended by/).waitFor();

  await edit("pool: 4\n");
  await page.getByRole("dialog").getByLabel("Roll out as a canary").uncheck();
  await page.getByRole("dialog").getByLabel("Skip the bake time").check();
  await confirmDialog(page, "Publish");
  const timeline = await guarded("GET", "/changes");
  expect(timeline).not.toHaveProperty("changes.0.bake");
  expect(timeline).toHaveProperty("changes.1.bake.state", "ended");

  await edit("pool: 3\n");
  await confirmDialog(page, START);
  expect((await guarded("GET", `/rollouts/${name}`)).rollout).toMatchObject({
    steps: "20:1h,100",
    bake: "10m",
  });
  browser.expectNoErrors();
});

function expectTargeting(page: Page, hasText: RegExp): Promise<void> {
  return page.getByRole("status").filter({ hasText }).waitFor();
}

test("the table shows the canary, and only the canary that was seen is published", async () => {
  const name = "seen.yaml";
  const start = (text: string) =>
    env.muster.call("PUT", `namespaces/shop/rollouts/${name}?percent=5`, text);
  await publish(name, "pool: 8\nold: 1\n");
  await start("pool: 16\nfresh: 2\n");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/shop/applications/seen");
  for (const row of [
    "pool canary 16 published: 8",
    "old canary not set published: 1",
    "fresh canary 2 published: not set",
  ]) {
    await page.getByRole("row", { name: row }).waitFor();
  }
  await browser.checkAccessibility("application-canary-values");

  await page.getByRole("button", { name: "Publish to all" }).click();
  await start("pool: 0\n");
  await dialog.getByRole("button", { name: "Publish to all" }).click();
  await dialog.getByText("Nothing was published").waitFor();
  expect(await published(name)).toContain("pool: 8");
  await dialog.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("row", { name: "pool canary 0 published: 8" }).waitFor();
  await page.getByRole("button", { name: "Publish to all" }).click();
  const sent = page.waitForRequest(/promote=true/);
  await confirmDialog(page, "Publish to all");
  expect((await sent).headers()["if-match"]).toMatch(/^"\d+"$/);
  expect(await published(name)).toContain("pool: 0");
  browser.expectNoErrors();
});

test("a namespace gets its default rollout, bake time and metric check from the form", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.getByRole("button", { name: "New namespace" }).click();
  const fields = {
    "Canary steps": "10:5m,100",
    "Bake time": "10m",
    "Prometheus URL": "http://127.0.0.1:1",
    "Metric query": "errors",
    "Highest passing value": "0.01",
  };
  await page.locator("#namespace-name").fill("tried");
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(label).fill(value);
  await browser.checkAccessibility("namespace-rollout");
  await confirmDialog(page, "Create");
  expect((await env.muster.call("GET", "namespaces/tried")).rollout).toMatchObject({
    steps: "10:5m,100",
    bake: "10m",
    metric: { url: "http://127.0.0.1:1", query: "errors", max: 0.01 },
  });
  await env.muster.call("DELETE", "namespaces/tried");
  browser.expectNoErrors();
});
