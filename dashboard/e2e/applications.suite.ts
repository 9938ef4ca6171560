import { beforeAll, expect, onTestFinished, test } from "vitest";
import { confirmDialog, editValue } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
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

const ADD = "Add to pending change";

test("values are compared across profiles and namespaces, and none is cut into another", async () => {
  const url = (host: string) =>
    `jdbc:postgresql://${host}.eu-central-1.internal.example.com:5432/cart?ssl=true`;
  await api("PUT", "staging/properties/application.yaml?key=region", url("staging-replica-0042"));
  await api("PUT", "fleet/properties/application.yaml?key=region", url("live"));
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/fleet/applications");
  await page
    .getByRole("row", { name: /^cart .*unknown .*dev, prod/ })
    .getByRole("link")
    .click();
  await expect
    .poll(() => page.locator(".application-differs").allTextContents())
    .toEqual(["1", "16"]);
  await page.getByRole("link", { name: "cart/application.yaml:7" }).waitFor();

  await page.getByLabel("Compare with namespace").selectOption("staging");
  await page.getByText("Differences only").click();
  await page.getByText("Showing 1 of 5 keys").waitFor();
  await expect.poll(() => page.locator(".muster-compared").count()).toBe(6);
  // Only shared text is cut off, and it keeps room for a few characters and an ellipsis.
  const cutWidths = await page
    .locator(".muster-compared, .muster-compared > *")
    .evaluateAll((parts) =>
      parts
        .filter((part) => part.scrollWidth > part.clientWidth)
        .map((part) => (part.matches(".muster-compared, mark") ? 0 : part.clientWidth)),
    );
  expect(cutWidths.length).toBeGreaterThan(0);
  expect(Math.min(...cutWidths)).toBeGreaterThan(20);
  await browser.checkMainView("application-compared");
  browser.expectNoErrors();
});

test("a link to the former page Effective shows the same values, with secrets masked", async () => {
  await api("PUT", "staging/configs/cart/application+eu.yaml?labels=for.zone%3Deu", "pool: 2\n");
  const browser = await env.openWindow();
  const { page } = browser;
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  // Includes attributes, such as tooltips.
  const exposed = async () => [...new Set((await page.content()).match(/hunter\d/g))];
  await browser.go(
    "/ns/staging/effective?app=cart&profile=prod&app2=cart&labels2=zone=eu&key=pool",
  );
  await page.getByRole("row", { name: /^pool 16 .* 2 cart\/application\+eu.yaml:1/ }).waitFor();
  const panel = page.getByRole("complementary", { name: "Key pool" });
  await panel.getByRole("heading", { name: "With no profile · zone=eu" }).waitFor();
  await panel.getByRole("heading", { name: "Used by" }).waitFor();
  await button("How the files are merged").click();
  await page.getByRole("list", { name: /Layers of prod/ }).waitFor();
  await browser.checkAccessibility("application-key");

  await button("url").click();
  await button("Reveal raw url for prod").click();
  await page.getByText("db://cart:${password}@db1").first().waitFor();
  expect(await exposed()).toEqual([]);
  await button("Reveal url for prod").click();
  await expect.poll(exposed).toEqual(["hunter2"]);
  // A rotated secret is masked again, and a search does not confirm a guess.
  await api("PUT", "staging/configs/cart/db.yaml", "password: hunter5\n");
  await button("Reveal url for prod").waitFor();
  expect(await exposed()).toEqual([]);
  await page.getByLabel("Filter keys and values").fill("hunter");
  await page.getByText("Showing 0 of").waitFor();

  await button("Add column").click();
  await page.getByRole("dialog").getByLabel("Application").fill("billing");
  await confirmDialog(page, "Add");
  await page.getByRole("columnheader", { name: "billing · no profile" }).waitFor();
  browser.expectNoErrors();
});

test("application-named layers are previewed and then enabled", async () => {
  await api("PUT", "legacy", { appNamedLayers: false });
  await api("PUT", "legacy/configs/cart.yml", "timeout: 2\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/legacy/applications/cart");
  await page.getByRole("button", { name: "Preview changes" }).click();
  await page.getByRole("dialog").getByRole("row", { name: "timeout not set 2" }).waitFor();
  await confirmDialog(page, "Enable for namespace");
  await page.getByRole("row", { name: "timeout 2 cart.yml:1" }).waitFor();
  expect(await api("GET", "legacy")).toMatchObject({ appNamedLayers: true });
  browser.expectNoErrors();
});

test("edits of cells collect in one change, which a reload keeps except for its secrets", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const edit = async (cell: string, value: string) => {
    await editValue(page, cell, value);
    await confirmDialog(page, ADD);
  };
  const editPassword = async () => {
    await editValue(page, "password for prod", "rotated");
    const shared = page.getByRole("radio", { name: "Edit cart/db.yaml" });
    expect(await shared.isChecked()).toBe(false);
    await shared.check();
    await confirmDialog(page, ADD);
  };
  await browser.go("/ns/shop/applications/cart");
  await editValue(page, "timeout for prod", "9");
  await page.getByText("also changes billing").waitFor();
  await browser.checkAccessibility("application-edit");
  await confirmDialog(page, ADD);
  await edit("pool for prod", "32");
  await edit("pool for dev", "2");
  await edit("region for dev", "mars");
  await page.getByRole("button", { name: "Undo region for dev" }).click();
  await page.getByRole("button", { name: "Add property" }).click();
  await page.getByLabel("Key", { exact: true }).fill("retries");
  await page.getByRole("button", { name: "Next" }).click();
  await page.getByLabel("Value", { exact: true }).fill("3");
  await confirmDialog(page, ADD);
  await editPassword();
  await page.getByRole("row", { name: /^retries 3 pending.* 3 pending.* 3 pending/ }).waitFor();
  expect(await page.content()).not.toContain("rotated");

  page.once("dialog", (unload) => void unload.accept());
  await page.reload();
  await page.getByRole("button", { name: "Review change" }).click();
  await page.getByText("The edit of cart/db.yaml is missing").waitFor();
  await confirmDialog(page, "Cancel");
  await editPassword();
  await page.getByRole("button", { name: "Review change" }).click();
  await confirmDialog(page, "Publish");

  expect(await api("GET", "shop/configs/application.yaml")).toBe(DEFAULTS);
  expect(await api("GET", "shop/configs/cart/application-prod.yaml")).toBe("timeout: 9\n");
  expect(await api("GET", "shop/configs/cart/db.yaml")).toBe("password: rotated\n");
  expect(await api("GET", "shop/configs/cart/application.yaml")).toBe(
    CART.replace("16", "32").replace('": 1\n', '": 2\nretries: 3\n'),
  );
  const { changes } = await api("GET", "shop/changes?limit=1");
  expect(changes).toMatchObject([{ itemCount: 3 }]);
  browser.expectNoErrors();
});

test("a change respects a concurrent release, a failed publication and a freeze", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/live/applications/cart");
  await editValue(page, "pool for prod", "32");
  await api("PUT", "live/configs/cart/application.yaml", CART.replace("16", "20"));
  await dialog.getByRole("button", { name: "Add and review" }).click();
  await dialog.getByText("has changed since you edited it").waitFor();
  expect(await dialog.getByRole("button", { name: "Publish" }).isDisabled()).toBe(true);
  await dialog.getByRole("button", { name: "Keep my edits" }).click();

  // The request is stored, but a freeze begins before it is published.
  const freezes = [{ from: "2020-01-01T00:00:00Z", until: "2090-01-01T00:00:00Z", reason: "sale" }];
  await page.route(/action=publish/, async (route) => {
    await api("PUT", "live", { freezes });
    await route.continue();
  });
  await confirmDialog(page, "Publish");
  await page.getByText("Saved as change request 1, but could not publish it").waitFor();
  await page.getByText("+pool: 32 # measured").waitFor();

  await page.getByRole("button", { name: "Correct" }).click();
  await page.getByText("Correcting request 1").waitFor();
  await browser.go("/ns/live/applications/cart");
  await page.getByRole("row", { name: /^pool .*32 pending, now 20/ }).waitFor();
  await editValue(page, "pool for dev", "2");
  await dialog.getByRole("button", { name: "Add and review" }).click();
  await dialog.getByText("live is frozen: sale").waitFor();
  await confirmDialog(page, "Request change");
  await page.getByText("Version 2").waitFor();
  await page.getByText("+pool: 32 # measured").waitFor();
  await page.getByText('+"%dev.pool": 2').waitFor();
  expect(await api("GET", "live/effective/cart?profile=prod&as=flat")).toMatchObject({
    pool: "20",
  });
  browser.expectNoErrors();
});

test("a kept edit stays in its profile's document after a colleague has moved the lines", async () => {
  const file = (head: string, qa: string) =>
    `${head}db: live\nlimit: null\n---\nspring.config.activate.on-profile: qa\ndb: ${qa}\n`;
  const path = "moved/configs/orders/application.yaml";
  const head = "a: 1\nb: 2\nc: 3\n";
  await api("PUT", "moved");
  await api("PUT", path, file("", "qa1"));
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/ns/moved/applications/orders");
  await editValue(page, "limit for qa", "");
  await dialog.getByRole("radio").first().waitFor();
  expect(await dialog.getByRole("button", { name: ADD }).isDisabled()).toBe(true);
  await confirmDialog(page, "Cancel");

  await editValue(page, "db for qa", "qa2");
  await dialog.getByRole("radio", { name: "Edit orders/application.yaml" }).check();
  await confirmDialog(page, ADD);
  await api("PUT", path, file(head, "qa1"));
  await page.getByRole("button", { name: "Review change" }).click();
  await dialog.getByRole("button", { name: "Keep my edits" }).click();
  await confirmDialog(page, "Publish");
  expect(await api("GET", path)).toBe(file(head, "qa2"));

  await api("PUT", path, file(head, "qa2").replaceAll("\n", "\r\n"));
  await browser.go("/ns/moved/configs/orders/application.yaml?tab=history");
  await page.getByText("Only the line endings differ: LF before, CRLF after.").waitFor();
  browser.expectNoErrors();
});

test("cell edits meet a moved list, a file that a colleague creates and a lost response", async () => {
  const servers = (...hosts: string[]) =>
    `servers:\n${hosts.map((host) => `- host: ${host}\n  port: 80\n`).join("")}`;
  const base = "spring.profiles.active: dev\npool: 1\n";
  await api("PUT", "races");
  await api("PUT", "races/configs/act.yaml", base + servers("a", "b"));
  await api("PUT", "races/configs/act-dev.yaml", "pool: 2\n");
  await api("GET", "races/effective/act?profile=prod", undefined, "act-1");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  const publish = dialog.getByRole("button", { name: "Publish" });
  await browser.go("/ns/races/applications/act");

  await editValue(page, "servers[1].port for prod", "81");
  await dialog.getByRole("radio", { name: "Edit act.yaml" }).check();
  await confirmDialog(page, ADD);
  await editValue(page, "pool for prod", "3");
  expect(await dialog.getByRole("radio", { name: "Create act-prod.yaml" }).isChecked()).toBe(true);
  await confirmDialog(page, ADD);

  await api("PUT", "races/configs/act.yaml", base + servers("new", "a", "b"));
  await api("PUT", "races/configs/act-prod.yaml", "theirs: 1\n");
  await page.getByRole("button", { name: "Review change" }).click();
  await dialog.getByText("+pool: 3").waitFor();
  expect(await dialog.getByText("-theirs: 1").count()).toBe(0);
  await dialog.getByRole("button", { name: "Keep my edits" }).click();
  expect(await publish.isDisabled()).toBe(true);
  await dialog.getByRole("button", { name: "Discard these edits" }).click();

  const isCreation = ({ pathname, searchParams }: URL) =>
    pathname.endsWith("/change-requests") && !searchParams.has("dryRun");
  await page.route(isCreation, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await publish.click();
  await dialog.getByText("Cannot reach the server").waitFor();
  await confirmDialog(page, "Publish");
  expect(await api("GET", "races/configs/act.yaml")).toBe(base + servers("new", "a", "b"));
  expect(await api("GET", "races/configs/act-prod.yaml")).toBe("theirs: 1\npool: 3\n");
  expect(await api("GET", "races/change-requests/1")).toMatchObject({
    request: { state: "published" },
  });
  await expect(api("GET", "races/change-requests/2")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("processes show their software version and configuration status", async () => {
  const item = "cart/application.yaml";
  const report = async (client: string, name: string, which = "current", failed = "") => {
    const revision = String((await api("GET", `fleet/reports/${name}`))[which]);
    await api("PUT", `fleet/reports/${name}?revision=${revision}${failed}`, undefined, client);
    return revision;
  };
  // A namespace with a secret shows only the reported keys that are in the item.
  await api("PUT", `fleet/configs/${item}`, `kind: h2\nmaxsize: 3\n${CART}`);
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
  const unused = {
    restart: true,
    restartKeys: ["pool", "kind"],
    buildKeys: ["kind"],
    unreadKeys: [{ key: "maxsize", similar: "max-size" }],
    overriddenKeys: ["url"],
  };
  await api(
    "POST",
    "fleet/reports",
    { reports: [{ name: item, revision: Number(stable), ...unused }] },
    "pod-2",
  );
  await api("PUT", `fleet/rollouts/${item}?clients=pod-3,pod-4&failures=5`, "pool: many\n");
  const canary = await report("pod-3", item, "ofRollout");
  await report("pod-4", item, "ofRollout", "&failed=pool+is+not+a+number");

  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/fleet/applications/cart?tab=instances");
  for (const name of [
    `cart-1 passing 1.1 current ${stable}`,
    "cart-2 passing 1.2 behind",
    `cart-3 passing 1.3 rolling out ${canary}`,
    `cart-4 passing 1.4 rejecting ${stable} Rejects revision ${canary}: pool is not a number`,
    "batch-job client only current",
  ]) {
    await page.getByRole("row", { name }).waitFor();
  }
  await page.getByRole("list", { name: "need a restart" }).getByText("pool in cart-2").waitFor();
  await page.getByRole("list", { name: "overrides" }).getByText("url in cart-2").waitFor();
  await page.getByRole("list", { name: "new build" }).getByText("kind in cart-2").waitFor();
  await page
    .getByRole("list", { name: "not been read" })
    .getByText("maxsize in cart-2. Did you mean max-size?")
    .waitFor();
  expect(await page.getByText("kind in cart-2").count()).toBe(1);
  expect(await page.getByText("billing-1").count()).toBe(0);
  await browser.checkAccessibility("application-instances");
  browser.expectNoErrors();
});

test("stopped restarts say why, and can be paused and continued", async () => {
  const send = (method: string, path: string, body?: unknown) =>
    api(method, `depot/${path}`, body, "till-1");
  const read = () => send("GET", "effective/till?profile=prod");
  await api("PUT", "depot");
  await api("PUT", "depot/configs/till.yaml", "url: db\n");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/depot/applications/till");
  const restarts = page.getByRole("region", { name: "Restarts" });
  const consent = { run: "1", ready: true, single: true, losesKeys: true };
  await expect
    .poll(async () => {
      await read();
      await send("PUT", "restarts/till/consent", consent);
      return restarts.count();
    })
    .toBe(1);
  const { revision } = (await api("PUT", "depot/configs/till.yaml", "pool: 2\n")) as {
    revision: number;
  };
  await read();
  await send("PUT", `reports/till.yaml?revision=${revision}&restart=true`);
  // Muster restarts no process that it has not heard from for 15 s.
  const polling = setInterval(() => void read(), 2_000);
  onTestFinished(() => clearInterval(polling));
  await restarts.getByText(/0 updated, .* A restart would remove keys/).waitFor();
  await browser.checkAccessibility("application-restarts");

  // The overview's command for a pause works in a terminal that has selected no namespace.
  await send("POST", "restarts/pause");
  await browser.go("/");
  const command = page.getByRole("code").filter({ hasText: /restarts continue$/ });
  await page.getByRole("button", { name: "notice" }).click();
  await env.muster.paste(await command.innerText());
  expect(await send("GET", "restarts")).not.toHaveProperty("paused");
  await page.getByRole("link", { name: "Restarts", exact: true }).click();

  for (const [button, action, state] of [
    ["Pause all restarts", "Pause", "paused"],
    ["End the pause", "End the pause", "stopped"],
    ["Continue restarts", "Continue", "running"],
  ] as const) {
    await restarts.getByRole("button", { name: button }).click();
    await confirmDialog(page, action);
    await restarts.getByText(state, { exact: true }).waitFor();
  }
  browser.expectNoErrors();
});
