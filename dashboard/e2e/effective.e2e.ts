import { expect, test } from "vitest";
import { confirmDialog } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(
  1,
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);

const ITEMS: Readonly<Record<string, string>> = {
  "application.yaml": `timeout: 5
db:
  host: db1
  port: 5432
db.url: jdbc:postgresql://\${db.host}:\${db.port}/\${db.name:shop}
log:
  level: info
`,
  "application-prod.yaml": "log.level: warn\n",
  "checkout/application.yaml": `db.name: checkout
payment:
  provider: card
  key: \${PAYMENT_KEY}
features: [wallet, gift-cards]
`,
  "checkout/application-prod.yaml": "db.host: prod-db\ntimeout: 2\n",
  "checkout/application+canary.yaml?labels=for.zone%3Dcanary": "timeout: 1\n",
  "search/application.properties": "index.shards=4\n",
};

async function populate(namespace: string, items: typeof ITEMS): Promise<void> {
  await env.muster.call("PUT", `namespaces/${namespace}`);
  for (const [name, content] of Object.entries(items)) {
    await env.muster.call("PUT", `namespaces/${namespace}/configs/${name}`, content, {
      "Content-Type": "text/plain",
    });
  }
}

test("shows the source, overrides and usages of each value", async () => {
  await populate("shop", ITEMS);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/effective");
  await page.getByRole("button", { name: "search", exact: true }).waitFor();
  await page.getByLabel("Property key").fill("log.level");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "application-prod.yaml:1" }).waitFor();
  await browser.checkAccessibility("effective-begin");
  await page.getByRole("button", { name: "Close" }).click();
  await page.getByRole("button", { name: "checkout" }).click();
  await page.getByRole("row", { name: /timeout 5 application.yaml:1/ }).waitFor();
  const suggestions = () =>
    page
      .locator("datalist option")
      .evaluateAll((all) => all.map((option) => option.getAttribute("value")));
  await expect.poll(suggestions).toEqual(["checkout", "search", "prod", "zone=canary"]);
  await page.getByLabel("Profiles").fill("prod");
  await page
    .getByRole("row", { name: /timeout 2 checkout\/application-prod.yaml:2 5 application.yaml/ })
    .waitFor();
  await page.getByText("1 unresolved reference").waitFor();
  await browser.checkAccessibility("effective");

  await page.getByRole("button", { name: "db.host" }).click();
  const panel = page.getByRole("complementary", { name: "Key db.host" });
  await panel.getByRole("link", { name: "checkout/application-prod.yaml:1" }).waitFor();
  await panel.getByText(/jdbc:postgresql/).waitFor();
  await browser.checkAccessibility("effective-key");

  await page.getByLabel("Search keys and values").fill("prod-db");
  await page.getByText("2 properties", { exact: true }).waitFor();
  browser.expectNoErrors();
});

test("a comparison highlights differences and updates after a change", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/effective?app=checkout");
  await page.getByRole("button", { name: "Compare" }).click();
  const right = page.getByRole("group", { name: "Right" });
  await right.getByLabel("Application").fill("");
  // Throttles the CPU so that typing in the next field starts before the last one has rendered.
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Emulation.setCPUThrottlingRate", { rate: 20 });
  await right.getByLabel("Application").pressSequentially("checkout");
  await right.getByLabel("Labels").fill("zone=canary");
  await devTools.send("Emulation.setCPUThrottlingRate", { rate: 1 });
  await page.getByRole("row", { name: "timeout differs 5 1" }).waitFor();
  await right.getByLabel("Profiles").fill("prod");
  await page.getByRole("row", { name: "log.level differs info warn" }).waitFor();
  await browser.checkAccessibility("effective-compared");
  await page.getByText("Differences only").click();
  await page.getByRole("row", { name: /payment.provider/ }).waitFor({ state: "detached" });

  const changed = "namespaces/shop/configs/application-prod.yaml";
  await env.muster.call("PUT", changed, "log.level: warn\ncache: on\n", {
    "Content-Type": "application/yaml",
  });
  await page.getByRole("row", { name: "cache right only – on" }).waitFor();
  browser.expectNoErrors();
});

test("secrets stay out of the page until they are revealed", async () => {
  await populate("vault", {
    "application.yaml?secret=true": "password: hunter1\ntoken: hunter2\n",
    "application-prod.yaml?secret=true": "password: hunter3${hunter4}\n",
    "cart/application.yaml": "url: db://app:${password}@db\ntoken: public\n",
  });
  const browser = await env.openWindow();
  const { page } = browser;
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  // Includes attributes, such as tooltips.
  const exposed = async () => [...new Set((await page.content()).match(/hunter\d/g))];
  await browser.go("/ns/vault/effective?app=cart&profile=prod&key=password");
  await page.getByRole("heading", { name: "Defined in" }).waitFor();
  await page.getByRole("button", { name: /unresolved reference/ }).click();
  await button("Reveal reference in password").waitFor();
  await page.getByRole("row", { name: /token public/ }).waitFor();
  expect(await exposed()).toEqual([]);
  await browser.checkAccessibility("effective-secrets");

  await button("Reveal password in application.yaml").click();
  await expect.poll(exposed).toEqual(["hunter1"]);
  await button("Hide password in application.yaml").click();
  await expect.poll(exposed).toEqual([]);
  await button("url").click();
  await button("Reveal raw url").click();
  await page.getByText("db://app:${password}@db").first().waitFor();
  await page.getByRole("heading", { name: "Used by" }).waitFor();
  expect(await exposed()).toEqual([]);
  await page.getByLabel("Search keys and values").fill("hunter");
  await page.getByText("0 properties").waitFor();

  await browser.go("/ns/vault/effective?app=cart&app2=cart&profile2=prod");
  // The left side shows the previous selection until its own has loaded.
  await button("Reveal url (left)").waitFor();
  await page.locator('[aria-busy="true"]').waitFor({ state: "detached" });
  await button("Reveal url (left)").click();
  await expect.poll(exposed).toEqual(["hunter1"]);
  // A rotated secret is masked again.
  await populate("vault", { "application.yaml": "password: hunter5\n" });
  await button("Reveal url (left)").waitFor();
  expect(await exposed()).toEqual([]);
  browser.expectNoErrors();
});

test("application-named layers are previewed and then enabled", async () => {
  await populate("legacy", {
    "cart.yml": "timeout: 2\n",
    "cart-prod.yml?secret=true": "password: hunter2\n",
  });
  const settings = () => env.muster.call("GET", "namespaces/legacy");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/namespaces");
  await page.getByRole("button", { name: "Edit legacy" }).click();
  await dialog.getByLabel("Application-named layers").uncheck();
  await confirmDialog(page, "Save");

  await browser.go("/ns/legacy/effective?app=cart");
  await page.getByRole("button", { name: "Preview changes" }).click();
  await dialog.getByRole("row", { name: "timeout not set 2" }).waitFor();
  await dialog.getByLabel("Profiles").fill("prod");
  await dialog.getByRole("button", { name: "Reveal new password" }).waitFor();
  expect(await page.content()).not.toContain("hunter2");
  expect(await settings()).toMatchObject({ appNamedLayers: false });
  await browser.checkAccessibility("effective-opt-in");

  await confirmDialog(page, "Enable for namespace");
  await page.getByRole("row", { name: "timeout 2 cart.yml:1" }).waitFor();
  expect(await page.getByRole("button", { name: "Preview changes" }).count()).toBe(0);
  expect(await settings()).toMatchObject({ appNamedLayers: true });
  browser.expectNoErrors();
});
