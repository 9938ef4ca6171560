import { assert, beforeAll, expect, test } from "vitest";
import type { Schemas } from "../src/api/http";
import { WIDE } from "./browser";
import { allowHarm, confirmDialog } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();

const shop = (method: string, path: string, body?: string | object) =>
  env.muster.call(method, `namespaces/shop${path}`, body);

/** Reads the configuration as a process, which may send its request counts. */
function read(app: string, counts?: string) {
  return env.muster.call("GET", `namespaces/shop/effective/${app}?profile=prod`, undefined, {
    "Muster-Client": `${app}-1`,
    ...(counts && {
      "Muster-Requests": `shop a1 ${counts}`,
      "Muster-Sources": "log:com.acme.PaymentAdvice=0,69",
    }),
  });
}

async function start(app: string) {
  await shop("PUT", `/configs/${app}.yml`, "url: /pay\n");
  await read(app);
  await expect
    .poll(() => shop("GET", `/applications/${app}`))
    .toMatchObject({ counts: { total: 1 } });
}

beforeAll(() => shop("PUT", ""));

test("the chart shows failing requests, and its mark leads to the diff and the rollback", async () => {
  await start("till");
  await shop("PUT", "/configs/till.yml", "ulr: /pay\n");
  await read("till", "30000,300,0,0,0,0,0,0,0,0 80000,400,100,0,0,0,0,0,0,0");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/applications/till?tab=instances");
  const chart = page.getByRole("region", { name: "Requests and changes" });
  await chart.getByText("Failed 100%").waitFor();
  await chart.getByRole("img", { name: "Logged errors over time" }).waitFor();
  await chart.getByText("till-1 logged 69 errors from com.acme.PaymentAdvice").waitFor();
  await page.getByRole("row", { name: /till-1.*100% failed/ }).waitFor();
  await browser.checkAccessibility("application-traffic");
  await chart
    .getByRole("img", { name: "Requests over time" })
    .hover({ position: { x: 100, y: 25 } });
  await chart.getByText("Failed –").waitFor();

  await chart
    .getByRole("link", { name: /^Change at/ })
    .first()
    .click();
  const change = page.getByRole("list", { name: "Timeline" }).locator("[aria-current]");
  await change.getByText("ulr: /pay").waitFor();
  await change.getByRole("button", { name: "Roll back this change" }).click();
  await confirmDialog(page, "Roll back");
  await expect.poll(() => shop("GET", "/configs/till.yml")).toContain("url: /pay");
  browser.expectNoErrors();
});

test("a rollout over a halted one has its own revision and age, and leaves the values in view", async () => {
  for (const profile of ["dev", "prod", "test"])
    await shop("PUT", `/configs/desk-${profile}.yml`, `stage: ${profile}\n`);
  await start("desk");
  await read("desk", "30000,300,0,0,0,0,0,0,0,0 80000,400,0,0,0,0,0,0,0,0");
  const consent = { run: "1", ready: true };
  await env.muster.call("PUT", "namespaces/shop/restarts/desk/consent", consent, {
    "Muster-Client": "desk-1",
  });
  const rollOut = async (content: string) => {
    await shop("PUT", "/rollouts/desk.yml?steps=10:5m,100", content);
    return (await shop("GET", "/rollouts/desk.yml")).rollout as Schemas["RolloutSummary"];
  };
  const first = await rollOut("url: /first\n");
  await shop("POST", "/rollouts/desk.yml?state=halted");
  const second = await rollOut("url: /second\n");
  const { changes } = (await shop("GET", "/changes?app=desk")) as Schemas["TimelinePage"];
  expect(changes.slice(0, 2)).toMatchObject([
    { outcome: "rolling-out", at: second.begun },
    { outcome: "replaced", canaryAt: first.begun },
  ]);

  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/applications/desk");
  await page
    .getByRole("link", { name: /^Canary at/ })
    .first()
    .waitFor();
  for (const name of ["Rollout of desk.yml", "Restarts"])
    await page.getByRole("region", { name }).waitFor();
  const table = await page.getByRole("tabpanel").boundingBox();
  const button = await page.getByRole("button", { name: "Edit url for test" }).boundingBox();
  assert(table && button);
  expect(button.x + button.width).toBeLessThan(table.x + table.width);
  expect(button.y + button.height).toBeLessThan(WIDE.height);
  await browser.checkAccessibility("application-rollout-chart");

  for (const [{ revision }, value] of [
    [first, "/first"],
    [second, "/second"],
  ] as const) {
    await browser.go(`/ns/shop/applications/desk?tab=timeline&change=${revision}`);
    const entry = page.getByRole("list", { name: "Timeline" }).locator("[aria-current]");
    await entry.getByText(`url: ${value}`).waitFor();
    expect(await entry.textContent()).toContain(`revision ${revision}`);
  }
  browser.expectNoErrors();
});

test("a deletion names its lost keys, takes the required canary, and leaves its verdict", async () => {
  await start("gate");
  await shop("PUT", "", { rollout: { steps: "10:5m,100" }, requireCanary: true });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs/gate.yml?tab=details");
  await page.getByRole("button", { name: "Delete item" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("lose the key url").waitFor();
  await page.getByLabel("Type gate.yml to confirm").fill("gate.yml");
  await allowHarm(page, "drop", "Delete");
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByRole("listitem", { name: /^Canary 10%/ }).waitFor();
  expect(await shop("GET", "/configs/gate.yml")).toContain("url: /pay");

  // A real halt for failed requests takes minutes, so an operator's halt stands in for it.
  await page.route(/\/change-requests\/\d+\/progress/, async (route) => {
    const response = await route.fetch();
    const halted = '"state":"halted"';
    const body = (await response.text()).replaceAll(halted, `${halted},"mayBeIntended":true`);
    await route.fulfill({ response, body });
  });
  await shop("POST", "/rollouts/gate.yml?state=halted&message=Failed");

  await page.getByRole("button", { name: "Resume and ignore requests" }).click();
  await expect
    .poll(() => shop("GET", "/rollouts/gate.yml"))
    .toMatchObject({ rollout: { state: "running", requests: "ignore" } });
  await page.unrouteAll({ behavior: "wait" });

  await shop("POST", "/rollouts/gate.yml?state=halted&message=Still+needed");
  await browser.go("/ns/shop/applications");
  await page
    .getByRole("row", { name: /gate .*halted/ })
    .getByRole("link")
    .click();
  await shop("DELETE", "/rollouts/gate.yml");
  const verdict = page.getByRole("region", { name: "Latest verdict" });
  await verdict.getByText("Still needed").waitFor();
  await verdict.getByRole("link").click();
  await page.locator("li[aria-current]").getByText("url: /pay").waitFor();
  browser.expectNoErrors();
});
