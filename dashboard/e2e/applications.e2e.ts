import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(
  1,
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);
const DEFAULTS = "timeout: 5\nregion: eu\n";
const CART = `muster.include: cart/db.yaml
url: db://cart:\${password}@db1
pool: 4
"%dev.pool": 1
---
spring.config.activate.on-profile: prod
pool: 16 # measured
`;

function api(method: string, path: string, body?: unknown, client?: string) {
  return env.muster.call(
    method,
    `namespaces/${path}`,
    body,
    client ? { "Muster-Client": client } : {},
  );
}

beforeAll(async () => {
  for (const namespace of ["shop", "staging", "live", "fleet"]) {
    await api("PUT", namespace);
    await api("PUT", `${namespace}/configs/application.yaml`, DEFAULTS);
    await api("PUT", `${namespace}/configs/cart/db.yaml?secret=true`, "password: hunter2\n");
    await api("PUT", `${namespace}/configs/cart/application.yaml`, CART);
    await api("PUT", `${namespace}/configs/billing/application.yaml`, "currency: EUR\n");
  }
});

async function edit(page: Page, cell: string, value: string) {
  await page.getByRole("button", { name: `Edit ${cell}` }).click();
  await page.getByRole("dialog").getByLabel("Value").fill(value);
}

async function submit(page: Page, name = "Publish") {
  await page.getByRole("dialog").getByRole("button", { name }).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

test("properties are compared across profiles and namespaces, with secrets masked", async () => {
  await api("PUT", "staging/properties/application.yaml?key=region", "us");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs");
  await page.getByRole("link", { name: "Applications" }).click();
  await page
    .getByRole("row", { name: /^cart no report .*dev, prod/ })
    .getByRole("link")
    .click();
  const highlighted = () => page.locator(".application-differs").allTextContents();
  await expect.poll(highlighted).toEqual(["1", "16"]);
  await page.getByRole("link", { name: "cart/application.yaml:7" }).waitFor();
  expect(await page.content()).not.toContain("hunter2");
  await browser.checkAccessibility("application");

  await page.getByLabel("Compare with namespace").selectOption("staging");
  await page.getByRole("checkbox", { name: "dev" }).click();
  await expect.poll(highlighted).toEqual(["us", "us"]);
  await page.getByText("Differences only").click();
  await page.getByText("Showing 1 of 5 keys").waitFor();
  browser.expectNoErrors();
});

test("an edit changes a shared definition only when the user selects it", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/applications/cart");
  await edit(page, "timeout for prod", "9");
  await page.getByText("also changes billing").waitFor();
  await browser.checkAccessibility("application-edit");
  await submit(page);
  expect(await api("GET", "shop/configs/cart/application-prod.properties")).toBe("timeout=9\n");
  expect(await api("GET", "shop/configs/application.yaml")).toBe(DEFAULTS);

  await edit(page, "pool for prod", "32");
  await submit(page);
  await edit(page, "pool for dev", "2");
  await submit(page);
  expect(await api("GET", "shop/configs/cart/application.yaml")).toBe(
    CART.replace("16", "32").replace('": 1', '": 2'),
  );

  await edit(page, "password for prod", "rotated");
  const shared = page.getByRole("radio", { name: "Edit cart/db.yaml" });
  expect(await shared.isChecked()).toBe(false);
  await shared.check();
  await submit(page);
  expect(await api("GET", "shop/configs/cart/db.yaml")).toBe("password: rotated\n");

  await edit(page, "timeout for prod", "");
  await page.getByLabel("Remove the key").check();
  await submit(page);
  await page.getByRole("button", { name: "Add property" }).click();
  await page.getByLabel("Key", { exact: true }).fill("retries");
  await page.getByRole("button", { name: "Next" }).click();
  await page.getByLabel("Value", { exact: true }).fill("3");
  await submit(page);
  for (const profile of ["dev", "prod"]) {
    expect(await api("GET", `shop/effective/cart?profile=${profile}&as=flat`)).toMatchObject({
      timeout: "5",
      retries: "3",
    });
  }
  browser.expectNoErrors();
});

test("an edit respects concurrent changes, required reviews and freezes", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/live/applications/cart");
  await edit(page, "pool for prod", "32");
  await api("PUT", "live/configs/cart/application.yaml", `# tuned\n${CART.replace("16", "20")}`);
  await page.getByText("Current value: 20").waitFor();
  expect(await page.getByRole("button", { name: "Publish" }).isDisabled()).toBe(true);
  await page.getByRole("button", { name: "Continue with my value" }).click();
  await api("PUT", "live", { approvals: 1 });
  await submit(page, "Create change request");
  await page.getByText("+pool: 32 # measured").waitFor();

  const freezes = [{ from: "2020-01-01T00:00:00Z", until: "2090-01-01T00:00:00Z", reason: "sale" }];
  await api("PUT", "live", { approvals: 0, freezes });
  await browser.go("/ns/live/applications/cart");
  await edit(page, "timeout for prod", "9");
  await page.getByRole("dialog").getByText("live is frozen: sale").waitFor();
  await submit(page, "Create change request");
  await page.getByText("+timeout=9").waitFor();
  expect(await api("GET", "live/effective/cart?profile=prod&as=flat")).toMatchObject({
    pool: "20",
    timeout: "5",
  });
  browser.expectNoErrors();
});

test("instances show their software version and configuration status", async () => {
  const item = "cart/application.yaml";
  const report = async (client: string, name: string, which = "current", failed = "") => {
    const revision = String((await api("GET", `fleet/reports/${name}`))[which]);
    await api("PUT", `fleet/reports/${name}?revision=${revision}${failed}`, undefined, client);
    return revision;
  };
  let stable = "";
  for (const n of [1, 2, 3, 4]) {
    await api("PUT", `fleet/services/cart/instances/cart-${n}`, {
      address: "127.0.0.1",
      port: 8000 + n,
      version: `1.${n}`,
      ttlSeconds: 300,
      metadata: { "muster.client": `pod-${n}` },
    });
    stable = await report(`pod-${n}`, item);
  }
  await report("pod-2", "application.yaml");
  await api("PUT", "fleet/configs/application.yaml", "timeout: 6\n");
  await report("billing-1", "application.yaml");
  await report("batch-job", item);
  await api("PUT", `fleet/rollouts/${item}?clients=pod-3,pod-4&failures=5`, "pool: many\n");
  const canary = await report("pod-3", item, "ofRollout");
  await report("pod-4", item, "ofRollout", "&failed=pool+is+not+a+number");

  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/fleet/applications/cart?tab=instances");
  for (const name of [
    `cart-1 passing 1.1 current ${stable}`,
    "cart-2 passing 1.2 behind",
    `cart-3 passing 1.3 canary ${canary}`,
    `cart-4 passing 1.4 failed ${stable} Revision ${canary} failed: pool is not a number`,
    "batch-job client only current",
  ]) {
    await page.getByRole("row", { name }).waitFor();
  }
  expect(await page.getByText("billing-1").count()).toBe(0);
  await browser.checkAccessibility("application-instances");
  browser.expectNoErrors();
});
