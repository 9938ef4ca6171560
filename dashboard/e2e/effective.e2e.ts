import { test } from "vitest";
import { Stage } from "./stage";

const stage = Stage.of();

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

async function fill(): Promise<void> {
  await stage.muster.call("PUT", "namespaces/shop");
  for (const [name, content] of Object.entries(ITEMS)) {
    await stage.muster.call("PUT", `namespaces/shop/configs/${name}`, content, {
      "Content-Type": "text/plain",
    });
  }
}

test("shows the source, overrides and usages of each value", async () => {
  await fill();
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/shop/effective");
  await page.getByRole("button", { name: "search", exact: true }).waitFor();
  await page.getByLabel("Property key").fill("log.level");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "application-prod.yaml:1" }).waitFor();
  await visitor.inspect("effective-begin");
  await page.getByRole("button", { name: "Close" }).click();
  await page.getByRole("button", { name: "checkout" }).click();
  await page.getByRole("row", { name: /timeout 5 application.yaml:1/ }).waitFor();
  await page.getByLabel("Profiles").fill("prod");
  await page
    .getByRole("row", { name: /timeout 2 checkout\/application-prod.yaml:2 5 application.yaml/ })
    .waitFor();
  await page.getByText("1 unresolved reference").waitFor();
  await visitor.inspect("effective");

  await page.getByRole("button", { name: "db.host" }).click();
  const panel = page.getByRole("complementary", { name: "Key db.host" });
  await panel.getByRole("link", { name: "checkout/application-prod.yaml:1" }).waitFor();
  await panel.getByText(/jdbc:postgresql/).waitFor();
  await visitor.inspect("effective-key");

  await page.getByLabel("Search keys and values").fill("prod-db");
  await page.getByText("2 properties", { exact: true }).waitFor();
  visitor.expectNoComplaints();
});

test("two configurations side by side show what differs, also after a change", async () => {
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/shop/effective?app=checkout");
  await page.getByRole("button", { name: "Compare" }).click();
  const right = page.getByRole("group", { name: "Right" });
  await right.getByLabel("Application").fill("");
  // So slow that one types into the next field before the last one is drawn.
  const browser = await page.context().newCDPSession(page);
  await browser.send("Emulation.setCPUThrottlingRate", { rate: 20 });
  await right.getByLabel("Application").pressSequentially("checkout");
  await right.getByLabel("Labels").fill("zone=canary");
  await browser.send("Emulation.setCPUThrottlingRate", { rate: 1 });
  await page.getByRole("row", { name: "timeout differs 5 1" }).waitFor();
  await right.getByLabel("Profiles").fill("prod");
  await page.getByRole("row", { name: "log.level differs info warn" }).waitFor();
  await visitor.inspect("effective-compared");
  await page.getByText("Differences only").click();
  await page.getByRole("row", { name: /payment.provider/ }).waitFor({ state: "detached" });

  const changed = "namespaces/shop/configs/application-prod.yaml";
  await stage.muster.call("PUT", changed, "log.level: warn\ncache: on\n", {
    "Content-Type": "application/yaml",
  });
  await page.getByRole("row", { name: "cache right only – on" }).waitFor();
  visitor.expectNoComplaints();
});
