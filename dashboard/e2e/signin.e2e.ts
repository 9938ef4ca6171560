import { beforeAll, describe, expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(
  1,
  "-Dmuster.access.tokens-on-loopback=true",
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);

test("a token signs in, shows only permitted pages and stops working when deleted", async () => {
  const { muster } = env;
  const admin = { Authorization: `Bearer ${await muster.adminToken()}` };
  for (const name of ["shop", "secret"]) {
    await muster.call("PUT", `namespaces/${name}`, undefined, admin);
  }
  await muster.call(
    "PUT",
    "access/roles/shop",
    { grants: [{ verbs: ["read"], on: "/namespaces/shop" }] },
    admin,
  );
  const body = { name: "jane", roles: ["shop"] };
  const { token } = await muster.call("POST", "access/tokens", body, admin);

  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${env.url}/#/ns/shop/configs`);
  await page.getByRole("button", { name: "Use a token" }).click();
  await page.getByLabel("Token").fill("guessed");
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.getByText("Sign-in failed").waitFor();
  await browser.checkMainView("sign-in");
  await page.getByLabel("Token").fill(String(token));
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: "Configs" }).waitFor();

  // The navigation lists only permitted pages.
  const menu = page.getByRole("navigation", { name: "Main" });
  const links = menu.getByRole("link", { includeHidden: true });
  await expect.poll(() => links.filter({ hasText: "Members" }).count()).toBe(0);
  expect(await links.allTextContents()).toEqual([
    "Overview",
    "Inbox",
    "Search",
    "Namespaces",
    "Applications",
    "Timeline",
    "Configs",
    "Change requests",
    "Git source",
    "Services",
    "Migration",
    "Regions",
    "Coordination",
    "Clients",
    "Events",
  ]);

  // Live updates include only the changes that the user may read.
  await page.getByText("Live", { exact: true }).waitFor();
  await muster.call("PUT", "namespaces/shop/configs/web.yaml", "a: 1", admin);
  await page.getByRole("link", { name: "web.yaml" }).waitFor();
  await browser.go("/namespaces");
  await page.getByRole("link", { name: "shop", exact: true }).waitFor();
  expect(await page.getByText("secret").count()).toBe(0);

  await muster.call("DELETE", "access/tokens/jane", undefined, admin);
  await page.getByLabel("Token").waitFor();
});

test("a user who can read configs but not services can search configs", async () => {
  const { muster } = env;
  const admin = { Authorization: `Bearer ${await muster.adminToken()}` };
  await muster.call("PUT", "namespaces/depot", undefined, admin);
  await muster.call("PUT", "namespaces/depot/configs/shelves.yaml", "a: 1", admin);
  const grants = [{ verbs: ["read"], on: "/namespaces/depot/configs" }];
  await muster.call("PUT", "access/roles/depot", { grants }, admin);
  const body = { name: "joe", roles: ["depot"] };
  const { token } = await muster.call("POST", "access/tokens", body, admin);

  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${env.url}/#/ns/depot/configs`);
  await page.getByRole("button", { name: "Use a token" }).click();
  await page.getByLabel("Token").fill(String(token));
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "shelves.yaml" }).waitFor();
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("shelv");
  await page.getByRole("option", { name: /shelves.yaml/ }).waitFor();

  await page.goto(`${env.url}/#/`);
  await page.reload();
  await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
  await page.getByRole("heading", { name: "Applications in depot" }).waitFor();
});

test("a user without the reveal permission cannot see a secret's content", async () => {
  const { muster } = env;
  const admin = { Authorization: `Bearer ${await muster.adminToken()}` };
  await muster.call("PUT", "namespaces/vault", undefined, admin);
  const item = "namespaces/vault/configs/db.properties";
  for (const password of ["hunter1", "hunter2"]) {
    await muster.call("PUT", `${item}?secret=true`, `password=${password}`, admin);
  }
  const grants = [{ verbs: ["read", "publish"], on: "/namespaces/vault" }];
  await muster.call("PUT", "access/roles/vault", { grants }, admin);
  const body = { name: "eve", roles: ["vault"] };
  const { token } = await muster.call("POST", "access/tokens", body, admin);

  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${env.url}/#/ns/vault/configs/db.properties`);
  await page.getByRole("button", { name: "Use a token" }).click();
  await page.getByLabel("Token").fill(String(token));
  await page.keyboard.press("Enter");
  await page.getByText("You need the reveal permission").waitFor();
  await browser.checkAccessibility("item-secret-denied");
  await page.getByRole("tab", { name: "History" }).click();
  await page.getByRole("list", { name: "Releases" }).waitFor();
  await page.getByText("You need the reveal permission").waitFor();
  expect(await page.getByRole("button", { name: "Reveal" }).count()).toBe(0);
  expect(await page.getByText("hunter").count()).toBe(0);

  const pay = "namespaces/vault/configs/pay";
  await muster.call("PUT", `${pay}.properties`, "password=development", admin);
  await muster.call("PUT", `${pay}-prod.properties?secret=true`, "password=hunter2", admin);
  await page.goto(`${env.url}/#/ns/vault/applications/pay`);
  const marks = page.getByText("a secret may override this");
  await marks.waitFor();
  expect(await marks.count()).toBe(1);
  browser.expectNoErrors();
});

test("the commands of empty pages work as they are shown, whatever the names", async () => {
  const token = await env.muster.adminToken();
  const admin = { Authorization: `Bearer ${token}` };
  const name = encodeURIComponent("ann's $(echo a)");
  await env.muster.call("PUT", "namespaces/pasted", undefined, admin);
  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(env.url);
  await page.getByRole("button", { name: "Use a token" }).click();
  await page.getByLabel("Token").fill(token);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
  for (const [route, created] of [
    [`applications/${name}`, `configs/${name}/application.yaml`],
    [`configs/${name}/application.yaml?tab=delivery`, `configs/${name}/application.yaml`],
    ["services?tab=zones", "services/cart/instances/cart-1"],
    ["services/a%24b", "services/a%24b/instances/a%24b-1"],
    ["changes", "change-requests/1"],
    ["coordination", "locks/orders"],
  ] as const) {
    await page.goto("about:blank");
    await browser.go(`/ns/pasted/${route}`);
    await env.muster.paste(
      await page.getByRole("textbox", { name: "Command" }).inputValue(),
      token,
    );
    await expect(
      env.muster.call("GET", `namespaces/pasted/${created}`, undefined, admin),
    ).resolves.toBeDefined();
  }
  await env.muster.call("DELETE", "namespaces/pasted?force=true", undefined, admin);
});

test("signing out survives a reload", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(env.url);
  await page.getByRole("button", { name: "Use a token" }).click();
  await page.getByLabel("Token").fill(await env.muster.adminToken());
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
  await page.reload();
  await page.getByRole("button", { name: "admin" }).click();
  await page.route("**/access/session", (route) => route.abort(), { times: 1 });
  await page.getByRole("button", { name: "Sign out" }).click();
  const notice = page.getByText("You are still signed in");
  await notice.waitFor();
  const main = await page.getByRole("main").boundingBox();
  expect((await notice.boundingBox())?.y).toBeGreaterThan(
    (main?.y ?? 0) + (main?.height ?? Infinity),
  );
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByLabel("Token").waitFor();
  await page.reload();
  await page.getByLabel("Token").waitFor();
  browser.expectNoErrors();
});

test("a user signs in with a password and changes it", async () => {
  const { muster } = env;
  const admin = { Authorization: `Bearer ${await muster.adminToken()}` };
  const { password } = await muster.call("PUT", "access/users/mary", { roles: ["reader"] }, admin);

  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(env.url);
  const signIn = async (secret: string) => {
    await page.getByLabel("Username").fill("mary");
    await page.getByLabel("Password").fill(secret);
    await page.keyboard.press("Enter");
  };
  await signIn("guessed");
  await page.getByText("wrong-password").waitFor();
  await browser.checkAccessibility("sign-in-user");
  await signIn(String(password));
  await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();

  await page.getByRole("button", { name: "mary" }).click();
  await page.getByRole("button", { name: "Change password" }).click();
  await page.getByLabel("Current password").fill(String(password));
  await page.getByLabel("New password").fill("correct horse battery");
  await page.getByLabel("Confirm password").fill("correct house battery");
  await page.getByText("The passwords differ").waitFor();
  expect(await page.getByRole("button", { name: "Change", exact: true }).isDisabled()).toBe(true);
  await page.getByLabel("Confirm password").fill("correct horse battery");
  await browser.checkAccessibility("change-password");
  await page.getByRole("button", { name: "Change", exact: true }).click();
  await page.getByText("Password changed").waitFor();
  await page.reload();
  await page.getByRole("button", { name: "mary" }).click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await signIn("correct horse battery");
  await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
});

test("administrators do not lock themselves out", async () => {
  const { muster } = env;
  const admin = { Authorization: `Bearer ${await muster.adminToken()}` };
  const { password } = await muster.call("PUT", "access/users/ada", { roles: ["admin"] }, admin);
  await muster.call("PUT", "access/users/bill", { roles: ["reader"] }, admin);

  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${env.url}/#/access?tab=users`);
  await page.getByLabel("Username").fill("ada");
  await page.getByLabel("Password").fill(String(password));
  await page.keyboard.press("Enter");
  const resetPassword = page.getByRole("checkbox", { name: "Reset password" });
  await page.getByRole("button", { name: "Edit bill" }).click();
  await resetPassword.waitFor();
  await page.getByRole("button", { name: "Cancel" }).click();
  // Resetting the user's own password would end the session that displays it.
  await page.getByRole("button", { name: "Edit ada" }).click();
  await page.getByRole("checkbox", { name: "reader", exact: true }).waitFor();
  expect(await resetPassword.count()).toBe(0);
  await browser.checkAccessibility("access-own-user");
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Delete ada" }).click();
  await page.getByText("This is your own account").waitFor();
});

describe("permissions", () => {
  const lock = "/ns/ops/coordination/locks/orders";
  const instance = "/ns/ops/services/cart?instance=cart-1";
  let admin: Record<string, string>;
  const put = (path: string, body?: unknown, headers = {}) =>
    env.muster.call("PUT", path, body, { ...admin, ...headers });

  beforeAll(async () => {
    admin = { Authorization: `Bearer ${await env.muster.adminToken()}` };
    await put("namespaces/ops");
    await put("namespaces/ops/configs/app.yaml", "a: 1");
    await put("namespaces/ops/services/cart/instances/cart-1", {
      address: "10.0.0.1",
      port: 80,
      ttlSeconds: 600,
    });
    await put("namespaces/ops/services/cart", { weights: [{ where: "version=2", weight: 5 }] });
    await put("namespaces/ops/counters/sold", { value: 41 });
    await put("hosts/10.0.0.9/maintenance", { reason: "new disk" });
    await put("tree/job", "nightly");
    const { id, secret } = await env.muster.call(
      "POST",
      "sessions",
      { owner: "billing", ttlSeconds: 600 },
      admin,
    );
    await put(`namespaces/ops/locks/orders/claims/${String(id)}`, undefined, {
      "Muster-Session-Secret": String(secret),
    });
  });

  /** Opens a browser that is signed in with a new token that has a single grant. */
  async function signedIn(name: string, verbs: readonly string[], on: string) {
    await put(`access/roles/${name}`, { grants: [{ verbs, on }] });
    const { token } = await env.muster.call(
      "POST",
      "access/tokens",
      { name, roles: [name] },
      admin,
    );
    const browser = await env.openWindow();
    await browser.page.request.post(`${env.url}/api/v1/access/session`, { data: { token } });
    return browser;
  }

  test("a reader is offered no action that changes anything", async () => {
    const browser = await signedIn("viewer", ["read"], "/");
    const main = browser.page.getByRole("main");
    const actions = main.getByRole("button", {
      name: /^(Add|Change|Create|Delete|Deregister|Drain|Edit|End|Force|New|Raise|Remove|Reset|Save|Set|Start)/,
    });
    for (const [path, content] of [
      [instance, "Registration"],
      ["/ns/ops/services/cart?tab=weights", "version=2"],
      ["/ns/ops/services/cart?tab=settings", "Protection threshold"],
      ["/ns/ops/services?tab=hosts", "new disk"],
      [lock, "billing"],
      ["/ns/ops/coordination/counters", "sold"],
      ["/ns/ops/coordination/counters/sold", "Value at revision"],
      ["/ns/ops/coordination/barriers/migration", "not raised"],
      ["/tree/job", "nightly"],
      ["/cluster", "Data budget"],
    ] as const) {
      await browser.go(path);
      await main.getByText(content).waitFor();
      expect(await actions.allInnerTexts(), path).toEqual([]);
    }
    browser.expectNoErrors();
  });

  test("a namespace grant offers its own actions and no cluster-wide ones", async () => {
    const browser = await signedIn("deployer", ["read", "register"], "/namespaces/op*");
    const { page } = browser;
    await browser.go(instance);
    await page.getByRole("button", { name: "Drain" }).waitFor();
    expect(await page.getByRole("button", { name: "maintenance" }).count()).toBe(0);
    const tabs = () => page.getByRole("tab").allInnerTexts();
    await browser.go("/ns/ops/services");
    await expect.poll(tabs).toEqual(["Services"]);
    await browser.go("/events?tab=configs");
    await page.getByRole("link", { name: "ops/app.yaml" }).waitFor();
    expect(await tabs()).toEqual(["Live", "Configuration changes"]);
  });

  test("a signed-in user is not asked for a name, and a stored one is not sent", async () => {
    const browser = await signedIn("oncall", ["read", "admin"], "/namespaces/ops");
    const { page } = browser;
    await page.addInitScript(() => localStorage.setItem("muster.author", "previous user"));
    await browser.go(lock);
    await page.getByRole("button", { name: "Force release" }).click();
    await page.getByLabel("Type orders to confirm").fill("orders");
    expect(await page.getByLabel("Your name").count()).toBe(0);
    await page.keyboard.press("Enter");
    await page.getByText("No holders.").waitFor();
    const { records } = await env.muster.call("GET", "audit/acts?limit=1", undefined, admin);
    expect(records).toMatchObject([{ subject: "namespaces/ops/locks/orders", author: "oncall" }]);
  });
});
