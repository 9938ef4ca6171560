import type { Locator, Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { NARROW, WIDE } from "./browser";
import { confirmDialog } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const inMall = (method: string, path: string, body?: unknown) =>
  env.muster.call(method, `namespaces/mall/${path}`, body);

beforeAll(async () => {
  await env.muster.call("PUT", "namespaces/mall");
  await inMall("PUT", "services/till/instances/till-7d9f8b6c5-x2k4q", {
    address: "127.0.0.1",
    port: 1,
    ttlSeconds: 600,
  });
});

/** Performs an action that must ask about unsaved input, and answers the question. */
async function answer(page: Page, choice: "accept" | "dismiss", action: () => Promise<unknown>) {
  await Promise.all([page.waitForEvent("dialog").then((dialog) => dialog[choice]()), action()]);
}

/** Returns whether the middle and both ends of an element can be seen. */
function isInView(element: Locator): Promise<boolean> {
  return element.evaluate((node) => {
    const { left, right, top, bottom } = node.getBoundingClientRect();
    return [left + 3, (left + right) / 2, right - 3].every((x) =>
      node.contains(document.elementFromPoint(x, (top + bottom) / 2)),
    );
  });
}

test("a tab of Coordination shows its kind, and Back returns", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/mall/coordination");
  await page.getByRole("tab", { name: "Queues" }).click();
  await page.getByText("No queues in use").waitFor();
  await page.goBack();
  await page.getByText("No locks in use").waitFor();
  browser.expectNoErrors();
});

test.each([
  ["CRLF", "a\r\nb\r\n", "a\r\nb\r\nc\r\n"],
  ["mixed line endings", "a\r\nb\n", "a\r\nb\nc\n"],
])("Tree asks before it drops text, and keeps %s", async (_, before, after) => {
  await env.muster.call("PUT", "tree/notes", before);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/tree/notes");
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByRole("textbox", { name: "New data" }).waitFor();
  await page.keyboard.press("Control+End");
  await page.keyboard.type("c\n");
  const elsewhere = page.getByRole("treeitem", { name: /^services/ });
  await answer(page, "dismiss", () => elsewhere.click());
  await browser.checkAccessibility("tree-editor");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("button", { name: "Edit" }).waitFor();
  expect(await env.muster.call("GET", "tree/notes")).toBe(after);

  await elsewhere.click();
  await page.getByRole("heading", { name: "services" }).waitFor();
  await env.muster.call("DELETE", "tree/notes");
  browser.expectNoErrors();
});

test("a dialog asks before Escape drops text, but not after its submission", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/tree");
  await page.getByRole("button", { name: "Create child" }).click();
  await page.getByLabel("Name", { exact: true }).fill("memo");
  await page.getByLabel("Data", { exact: true }).fill("text");
  await answer(page, "dismiss", () => page.keyboard.press("Escape"));
  await page.getByRole("button", { name: "Create", exact: true }).click();
  await page.getByRole("heading", { name: "memo" }).waitFor();
  expect(await env.muster.call("GET", "tree/memo")).toBe("text");
  await env.muster.call("DELETE", "tree/memo");
  browser.expectNoErrors();
});

test("unsaved weights ask before another tab opens", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/mall/services/till?tab=weights");
  await page.getByRole("button", { name: "Add selector" }).click();
  const discard = page.getByRole("button", { name: "Discard" });
  const leave = () => page.getByRole("tab", { name: "Instances" }).click();
  await answer(page, "dismiss", leave);
  expect(await discard.isVisible()).toBe(true);
  await answer(page, "accept", leave);
  await discard.waitFor({ state: "detached" });
  await page.getByRole("tab", { name: "Weights" }).click();
  await page.getByText("No weight overrides").waitFor();
  browser.expectNoErrors();
});

test("a file becomes a secret, which the namespace's deletion then names", async () => {
  const content = "password=hunter2\r\n";
  await inMall("PUT", "configs/db.properties", content);
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/mall/configs/db.properties?tab=details");
  await page.getByRole("button", { name: "Make secret" }).click();
  await dialog.getByText(/rotate its credentials/).waitFor();
  await browser.checkAccessibility("make-secret");
  await confirmDialog(page, "Make secret");
  await page.getByText("secret", { exact: true }).waitFor();
  expect(await inMall("GET", "configs/db.properties")).toBe(content);

  await browser.go("/namespaces");
  await page.getByRole("button", { name: "Delete mall" }).click();
  await dialog.getByText("1 secret: db.properties").waitFor();
  await browser.checkAccessibility("namespace-delete");
  browser.expectNoErrors();
});

test("the namespace's dialog saves after a conflict, and keeps the other change", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.getByRole("button", { name: "Edit mall" }).click();
  await page.getByLabel("Maximum releases per item").fill("20");
  await env.muster.call("PUT", "namespaces/mall", { description: "theirs", history: { days: 9 } });
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("button", { name: "Keep my changes" }).click();
  await confirmDialog(page, "Save");
  expect(await env.muster.call("GET", "namespaces/mall")).toMatchObject({
    description: "theirs",
    history: { releasesMax: 20, days: 9 },
  });
  browser.expectNoErrors();
});

test("the schema's dialog asks before it closes, and saves after a conflict", async () => {
  await inMall("PUT", "configs/limits.json", "{}");
  await inMall("PUT", "schemas/limits.json", { type: "object" });
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/mall/configs/limits.json?tab=details");
  await page.getByRole("button", { name: "Open schema for limits.json" }).click();
  await dialog.getByRole("textbox", { name: "Schema" }).fill('{"title": "mine"}');
  await answer(page, "dismiss", () => dialog.getByRole("button", { name: "Close" }).click());
  await inMall("PUT", "schemas/limits.json", { title: "theirs" });
  await dialog.getByRole("button", { name: "Keep my changes" }).click();
  await confirmDialog(page, "Save");
  expect(await inMall("GET", "schemas/limits.json")).toEqual({ title: "mine" });
  browser.expectNoErrors();
});

test("an operator ends a session, and the audit log says why", async () => {
  const { id } = await env.muster.call("POST", "sessions", { owner: "stuck", ttlSeconds: 600 });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/sessions/${String(id)}`);
  await page.getByRole("button", { name: "End session" }).click();
  await page.getByLabel("Reason").fill("The host hangs");
  await confirmDialog(page, "End session");
  await page.getByText("This session has ended").waitFor();
  const audit = JSON.stringify(await env.muster.call("GET", "audit?action=session.force-delete"));
  for (const fact of [`sessions/${String(id)}`, "stuck", "The host hangs"]) {
    expect(audit).toContain(fact);
  }
  browser.expectNoErrors();
});

test("Values keeps its keys in view, and Processes shows health on a phone", async () => {
  const profiles = Array.from({ length: 8 }, (_, index) => `p${index + 1}`);
  for (const profile of profiles) {
    await inMall("PUT", `configs/till-${profile}.yaml`, `pool.size: in-${profile}\n`);
  }
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/mall/applications/till");
  for (const profile of profiles) await page.getByRole("checkbox", { name: profile }).check();
  await browser.checkAccessibility("values-wide");
  const last = page.getByRole("cell", { name: /in-p8/ });
  const left = async (element: Locator) => Math.round((await element.boundingBox())?.x ?? NaN);
  for (const size of [WIDE, NARROW]) {
    await page.setViewportSize(size);
    await browser.settle();
    await last.evaluate((cell) => cell.scrollIntoView({ block: "center", inline: "end" }));
    await browser.settle();
    expect(await isInView(last)).toBe(true);
    expect(await isInView(page.getByRole("cell", { name: "pool.size", exact: true }))).toBe(true);
    expect(await left(page.getByRole("columnheader", { name: "p8" }))).toBe(await left(last));
  }

  await page.getByRole("tab", { name: /^Processes/ }).click();
  await page.getByRole("cell", { name: "passing" }).scrollIntoViewIfNeeded();
  const process = page.locator(".application-process");
  expect(await process.evaluate((name) => name.scrollHeight - name.clientHeight)).toBeLessThan(5);
  for (const name of ["Process", "Health", "Configuration"]) {
    expect(await isInView(page.getByRole("columnheader", { name })), name).toBe(true);
  }
  browser.expectNoErrors();
});

test("a null is not replaced by an empty value", async () => {
  await inMall("PUT", "configs/kiosk.yaml", "limit: null\n");
  await inMall("PUT", "configs/kiosk-prod.yaml", "pool: 1\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/mall/applications/kiosk");
  await page.getByRole("button", { name: "Edit limit for prod" }).click();
  await page.getByRole("radio", { checked: true }).waitFor();
  const add = page.getByRole("button", { name: "Add to pending change" });
  expect(await add.isDisabled()).toBe(true);
  await page.getByRole("dialog").getByPlaceholder("null").fill("5");
  await expect.poll(() => add.isEnabled()).toBe(true);
  browser.expectNoErrors();
});
