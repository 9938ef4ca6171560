import { beforeAll, expect, test } from "vitest";
import { confirmDialog, write } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const APPLICATION = `# What all instances of the checkout share.
server:
  port: 8080
  threads: 64
db:
  url: jdbc:postgresql://db.shop.example/checkout
  pool: 8
  timeout: 5s
payment:
  provider: acme
  retries: 3
features:
  express: true
  vouchers: false
`;

beforeAll(async () => {
  await env.muster.call("PUT", "namespaces/shop");
});

async function publish(name: string, content: string, author = "ann", message = ""): Promise<void> {
  const query = new URLSearchParams({ author, message });
  await env.muster.call("PUT", `namespaces/shop/configs/${name}?${query}`, content, {
    "Content-Type": "application/yaml",
  });
}

function published(name: string): Promise<unknown> {
  return env.muster.call("GET", `namespaces/shop/configs/${name}`);
}

test("publishing shows the diff and records the author and message", async () => {
  const name = "checkout/application.yaml";
  await publish(name, APPLICATION.replace("pool: 8", "pool: 4"), "ann", "first");
  await publish(name, APPLICATION, "bob", "more connections for the sale");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await write(page, name, APPLICATION.replace("pool: 8", "pool: 16").replace("acme", "globex"));
  await page.getByText("2 changed properties").waitFor();
  await page.keyboard.press("Control+s");
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("row", { name: "db.pool 8 16" }).waitFor();
  await dialog.getByLabel("Your name").fill("cid");
  await browser.checkMainView("item-publish");
  await confirmDialog(page, "Publish", "the sale begins");

  await page.getByText("release 3").waitFor();
  expect(await published(name)).toContain("pool: 16");
  const { releases } = await env.muster.call("GET", `namespaces/shop/history/${name}`);
  expect(releases).toMatchObject([{ author: "cid", message: "the sale begins" }, {}, {}]);
  browser.expectNoErrors();
});

test("invalid content is rejected with its line number, and the draft is kept", async () => {
  const name = "bad.yaml";
  await publish(name, APPLICATION);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await write(page, name, `${APPLICATION}db:\n  pool: 32\n`);
  await page.keyboard.press("Control+s");
  const dialog = page.getByRole("dialog");
  await dialog.getByText("invalid-content").waitFor();
  expect(await dialog.getByRole("button", { name: "Publish" }).isDisabled()).toBe(true);
  await confirmDialog(page, "Cancel");
  await page.getByRole("button", { name: "Line 15" }).click();
  await browser.checkMainView("item-content");
  expect(await published(name)).toBe(APPLICATION);

  // The draft survives switching tabs.
  await page.getByRole("tab", { name: "History" }).click();
  await page.getByRole("tab", { name: "Content" }).click();
  await page.getByText("pool: 32").waitFor();
  browser.expectNoErrors();
});

test("a draft is merged with a concurrent release", async () => {
  const name = "conflict.yaml";
  await publish(name, APPLICATION);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await write(page, name, APPLICATION.replace("pool: 8", "pool: 16"));
  await publish(name, APPLICATION.replace("retries: 3", "retries: 5"), "bob", "acme is slow");
  await page.getByRole("button", { name: "Merge" }).waitFor();
  await page.keyboard.press("Control+s");

  const dialog = page.getByRole("dialog");
  await dialog.getByText("Current release").waitFor();
  await dialog.getByText("retries: 5").first().waitFor();
  await browser.checkAccessibility("item-merge");
  await dialog.getByRole("button", { name: "Continue" }).click();
  await dialog.getByLabel("Message").waitFor();
  await confirmDialog(page, "Publish", "both");
  await expect.poll(() => published(name)).toContain("pool: 16");
  expect(await published(name)).toContain("retries: 5");
  browser.expectNoErrors();
});

test("editing preserves mixed line endings", async () => {
  const name = "mixed.properties";
  await publish(name, "a=1\r\nb=2\nc=3\r\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await page.getByRole("textbox", { name: `Content of ${name}` }).click();
  await page.keyboard.press("Control+End");
  await page.keyboard.insertText("d=4");
  await page.keyboard.press("Control+s");
  await confirmDialog(page, "Publish");
  await expect.poll(() => published(name)).toBe("a=1\r\nb=2\nc=3\r\nd=4");
  browser.expectNoErrors();
});

test("a merge conflict can keep the lines of both sides", async () => {
  const name = "appended.yaml";
  await publish(name, APPLICATION);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}`);
  await write(page, name, `${APPLICATION}mine: 1\n`);
  await publish(name, `${APPLICATION}theirs: 1\n`, "bob");
  await page.getByRole("button", { name: "Merge" }).click();

  const dialog = page.getByRole("dialog");
  const proceed = dialog.getByRole("button", { name: "Continue" });
  await dialog.getByRole("group", { name: "Conflict" }).waitFor();
  expect(await proceed.isDisabled()).toBe(true);
  await dialog.getByRole("radio", { name: "Both" }).check();
  await dialog.getByText("Current release").waitFor();
  await browser.checkAccessibility("item-conflict");
  await proceed.click();
  await dialog.getByLabel("Message").waitFor();
  await confirmDialog(page, "Publish");
  await expect.poll(() => published(name)).toBe(`${APPLICATION}theirs: 1\nmine: 1\n`);
  browser.expectNoErrors();
});

test("a rollback shows its diff and publishes the old release", async () => {
  const name = "rollback.yaml";
  await publish(name, APPLICATION, "ann", "as it was");
  await publish(name, APPLICATION.replace("threads: 64", "threads: 6"), "bob", "save memory");
  await publish(name, APPLICATION.replace("threads: 64", "threads: 600"), "bob", "a typo");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}?tab=history`);
  await page.getByRole("row", { name: /server\.threads/ }).waitFor();
  await browser.checkAccessibility("item-history");
  await page.getByRole("button", { name: /^1 published/ }).click();
  await page.getByRole("button", { name: "Roll back to release 1" }).click();
  await page.getByRole("dialog").getByText("-  threads: 600").waitFor();
  // A concurrent release must be acknowledged before it is replaced.
  await publish(name, APPLICATION.replace("threads: 64", "threads: 60"), "bob", "fixed");
  await page.getByRole("button", { name: "Compare with latest" }).waitFor();
  const rollBack = page.getByRole("dialog").getByRole("button", { name: "Roll back" });
  expect(await rollBack.isDisabled()).toBe(true);
  await page.getByRole("button", { name: "Compare with latest" }).click();
  await page.getByRole("dialog").getByText("-  threads: 60", { exact: true }).waitFor();
  await confirmDialog(page, "Roll back", "too many");
  await page.getByRole("button", { name: /5 rolled back to 1/ }).waitFor();
  expect(await published(name)).toBe(APPLICATION);
  browser.expectNoErrors();
});

test("an item's metadata is edited, and the item is deleted and restored", async () => {
  const name = "gone.yaml";
  await publish(name, APPLICATION);
  await env.muster.call("PUT", `namespaces/shop/schemas/${name}`, { type: "object" });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}?tab=details`);
  await page.getByLabel("Owner").fill("team-pay");
  await page.getByLabel("Labels").fill("team=pay, zone=eu");
  await env.muster.call("PUT", `namespaces/shop/metadata/${name}`, { owner: "team-ops" });
  await page.getByText("Another user changed this to “team-ops”").waitFor();
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("Metadata saved").waitFor();
  await browser.checkAccessibility("item-details");
  expect(await env.muster.call("GET", `namespaces/shop/metadata/${name}`)).toMatchObject({
    owner: "team-pay",
    labels: { team: "pay", zone: "eu" },
  });

  await page.getByRole("button", { name: "Delete item" }).click();
  await page.getByLabel(`Type ${name} to confirm`).fill(name);
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByText("This item was deleted").waitFor();
  await expect(published(name)).rejects.toThrow("unknown-item");

  await page.getByRole("button", { name: "Restore release 3" }).click();
  await confirmDialog(page, "Restore");
  await page.getByRole("textbox", { name: /Content of/ }).waitFor();
  expect(await published(name)).toBe(APPLICATION);
  browser.expectNoErrors();
});

test("deleting an item requires acknowledging a concurrent release", async () => {
  const name = "kept.yaml";
  await publish(name, APPLICATION);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}?tab=details`);
  await page.getByRole("button", { name: "Delete item" }).click();
  await page.getByLabel(`Type ${name} to confirm`).fill(name);
  const dialog = page.getByRole("dialog");
  const button = dialog.getByRole("button", { name: "Delete" });
  await expect.poll(() => button.isEnabled()).toBe(true);
  await publish(name, APPLICATION.replace("pool: 8", "pool: 9"), "bob", "still needed");
  await dialog.getByText("still needed").waitFor();
  await dialog.getByRole("row", { name: /db\.pool/ }).waitFor();
  expect(await button.isDisabled()).toBe(true);
  await browser.checkAccessibility("item-delete");
  await dialog.getByRole("button", { name: "Continue anyway" }).click();
  await button.click();
  await page.getByText("This item was deleted").waitFor();
  browser.expectNoErrors();
});

test("a secret item is hidden until it is revealed", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs/db.properties?new=true");
  await write(page, "db.properties", "password=hunter2");
  await page.keyboard.press("Control+s");
  await page
    .getByRole("dialog")
    .getByLabel(/^Secret/)
    .check();
  await confirmDialog(page, "Publish");
  await page.getByText("Secret content is hidden").waitFor();
  await browser.checkAccessibility("item-secret");
  expect(await page.getByText("hunter2").count()).toBe(0);
  await page.getByRole("button", { name: "Reveal" }).click();
  await page.getByText("hunter2").waitFor();

  // The delete dialog shows the diff of a concurrent change.
  await page.getByRole("tab", { name: "Details" }).click();
  await page.getByRole("button", { name: "Delete item" }).click();
  await env.muster.call("PUT", "namespaces/shop/configs/db.properties", "password=hunter3");
  await page.getByRole("dialog").getByRole("button", { name: "Reveal" }).click();
  await page.getByText("hunter3").waitFor();
  browser.expectNoErrors();
});

test("a new item gets its type and is created", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs/pay/limits?new=true");
  await page.getByLabel("Type").selectOption("JSON");
  await write(page, "pay/limits", '{"max": 5}');
  await page.keyboard.press("Control+s");
  await confirmDialog(page, "Publish");
  await page.getByText("release 1").waitFor();
  expect(await published("pay/limits")).toEqual({ max: 5 });
  browser.expectNoErrors();
});

test("a publish that breaks the effective configuration shows a warning", async () => {
  const name = "broken/application.yaml";
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/configs/${name}?new=true`);
  await write(page, name, "muster.include: missing.yaml\n");
  await page.keyboard.press("Control+s");
  await confirmDialog(page, "Publish");
  const warning = page.getByRole("listitem").filter({ hasText: "Change applied with warnings" });
  expect(await warning.textContent()).toContain("missing.yaml");
  await browser.checkAccessibility("item-warnings");
  browser.expectNoErrors();
});
