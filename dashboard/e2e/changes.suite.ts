import { beforeAll, expect, test } from "vitest";
import { confirmDialog } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();

function cart(database: string, pool: number, timeout: number): string {
  const url = `jdbc:postgresql://orders.eu-central-1.internal.example.com:5432/${database}?ssl=true`;
  return `db:\n  url: ${url}\n  pool: ${pool}\ntimeout: ${timeout}\n`;
}

function api(method: string, path: string, body?: unknown) {
  return env.muster.call(method, `namespaces/${path}`, body);
}

beforeAll(async () => {
  for (const namespace of ["staging", "production", "tenants"]) await api("PUT", namespace);
  await api("PUT", "staging/configs/cart/application.yaml", cart("staging", 16, 9));
  await api("PUT", "staging/configs/application.yaml", "region: eu\n");
  await api("PUT", "staging/metadata/application.yaml", { owner: "platform" });
  await api("PUT", "production/configs/cart/application.yaml", cart("live", 8, 5));
  await api("PUT", "production/services/cart/instances/cart-1", {
    address: "10.0.0.7",
    port: 8080,
    ttlSeconds: 600,
  });
});

test("search finds nested keys and instance addresses, and links to them", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("db.pool");
  await page.getByRole("option", { name: /Search all namespaces/ }).click();
  await page.getByText("Found 2 items and 0 instances.").waitFor();
  await page.getByRole("link", { name: "3 pool: 16 db.pool" }).click();
  await expect.poll(() => page.locator(".cm-activeLine").textContent()).toBe("  pool: 16");

  await browser.go("/search?q=0");
  await page.getByRole("heading", { name: "Instances" }).waitFor();
  await page.getByLabel("Search keys").fill("EU");
  await expect.poll(() => page.locator("mark").allTextContents()).toEqual(["eu", "eu", "eu"]);
  await browser.checkAccessibility("search");
  await page.getByLabel("Search keys").fill("0.7:80");
  await page.getByRole("link", { name: /10\.0\.0\.7:8080/ }).click();
  await page.waitForURL("**/#/ns/production/services/cart?instance=cart-1");
  browser.expectNoErrors();
});

test("picked keys are promoted, directly or through the reviewer's inbox", async () => {
  const ann = await env.openWindow();
  const { page } = ann;
  const dialog = page.getByRole("dialog");
  await ann.go("/ns/staging/applications/cart?compare=production");
  await expect.poll(() => page.locator("mark").allTextContents()).toEqual(["staging", "live"]);
  await page.getByLabel("Pick db.pool").check();
  await ann.checkAccessibility("promotion-pick");
  await page.getByRole("button", { name: "Promote 1 key" }).click();
  await dialog.getByRole("row", { name: "db.pool 8 16" }).waitFor();
  await dialog.getByRole("link", { name: "cart-1" }).waitFor();
  await dialog.getByLabel("Your name").fill("ann");
  await confirmDialog(page, "Promote");
  expect(await api("GET", "production/configs/cart/application.yaml")).toBe(cart("live", 16, 5));

  const bob = await env.openWindow();
  await bob.go("/inbox");
  await api("PUT", "production", { approvals: 1 });
  await page.getByLabel("Pick db.pool").waitFor({ state: "detached" });
  await page.getByLabel("Pick timeout").check();
  await page.getByRole("button", { name: "Promote 1 key" }).click();
  await dialog.getByLabel("application.yaml", { exact: true }).selectOption("Whole item");
  await dialog.getByRole("row", { name: "region not set eu" }).first().waitFor();
  await dialog.getByLabel("Roll out as a canary").check();
  await dialog.getByLabel("Canary target").fill("5:10m,25");
  await dialog.getByText("must end with 100").waitFor();
  await dialog.getByLabel("Canary target").fill("5:10m,100");
  await dialog.getByText("Starts as a canary").waitFor();
  await ann.checkAccessibility("promotion");
  await confirmDialog(page, "Request change", "Longer timeout");
  await page.getByText("Canary steps: 5:10m,100").waitFor();
  await page.getByRole("link", { name: "Inbox", exact: true }).click();
  await page.getByRole("table", { name: "Your requests" }).getByText("Longer timeout").waitFor();

  await bob.page.getByRole("link", { name: "Inbox 1 waiting for your review" }).waitFor();
  await bob.checkAccessibility("inbox");
  await bob.page.getByRole("link", { name: /Longer timeout/ }).click();
  await bob.page.getByRole("row", { name: "timeout 5 9" }).waitFor();
  await bob.page.getByRole("button", { name: "Approve" }).click();
  await bob.page.getByLabel("Your name").fill("bob");
  await confirmDialog(bob.page, "Approve");
  await bob.page.getByRole("link", { name: "Inbox", exact: true }).waitFor();
  ann.expectNoErrors();
  bob.expectNoErrors();
});

test("a promotion names the file that overrides a key, and a reference that is missing", async () => {
  for (const namespace of ["trial", "retail"]) await api("PUT", namespace);
  await api("PUT", "trial/configs/till/db.yaml?secret=true", "password: hunter2\n");
  const file = "muster.include: till/db.yaml\npool: 16\nurl: db://${password}\n";
  await api("PUT", "trial/configs/till/application.yaml", file);
  await api("PUT", "trial/configs/till/application-prod.yaml", "zone: a\n");
  await api("PUT", "retail/configs/till/application.yaml", "pool: 16\n");
  await api("PUT", "retail/configs/till/application-prod.yaml", "pool: 4\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/trial/applications/till?compare=retail&column=app%3Dtill%26profile%3Dprod");
  await page.getByLabel("Pick pool").check();
  await page.getByLabel("Pick url").check();
  await page.getByRole("button", { name: "Promote 2 keys" }).click();
  const obstacles = page.getByRole("list", { name: "Obstacles" });
  await obstacles.getByText("till/application-prod.yaml overrides pool").waitFor();
  await obstacles.getByText("url refers to ${password}, which retail lacks").waitFor();
  browser.expectNoErrors();
});

test("a rollback during a freeze becomes a change request", async () => {
  await api("PUT", "staging/configs/banner.txt", "Hello\n");
  await api("PUT", "staging/configs/banner.txt", "Sale\n");
  const freeze = { from: "2020-01-01T00:00:00Z", until: "2090-01-01T00:00:00Z", reason: "audit" };
  await api("PUT", "staging", { freezes: [freeze] });
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/staging/configs/banner.txt?tab=history");
  await page.getByRole("button", { name: "Roll back to release 1" }).click();
  await dialog.getByRole("list", { name: "Warnings" }).getByText(/audit/).waitFor();
  await confirmDialog(page, "Request change");
  await page.getByText("Rolls back to release 1").waitFor();
  browser.expectNoErrors();
});

test("an import of 1,000 items becomes one request that can be filtered", async () => {
  await api("PUT", "tenants", { approvals: 1 });
  // Together the items exceed one page of a change request.
  const keys = Array.from({ length: 1_000 }, (_, index) => ({
    key: `tenant-${index}.txt`,
    value: Buffer.from(`tenant ${index}\n${"setting\n".repeat(150)}`).toString("base64"),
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
  await confirmDialog(page, "Request change");
  await page.getByRole("heading", { name: "Change request 1" }).waitFor();
  await page.getByRole("columnheader", { name: "1,000 items" }).waitFor();
  expect(await page.getByRole("row").count()).toBeLessThan(60);
  await page.getByLabel("Filter items").fill("-99");
  await page.getByRole("button", { name: "tenant-999.txt" }).click();
  await page.getByText("+tenant 999").waitFor();
  await browser.checkAccessibility("request-large");
  browser.expectNoErrors();
});
