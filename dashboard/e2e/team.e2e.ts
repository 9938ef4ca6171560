import { beforeAll, describe, expect, test } from "vitest";
import type { BrowserWindow } from "./browser";
import { confirmDialog, editValue, write } from "./editing";
import { TestEnvironment } from "./environment";
import { startGitServer } from "./pipeline/programs";

const env = TestEnvironment.create(
  1,
  "-Dmuster.access.tokens-on-loopback=true",
  "-Dmuster.outbound.allow=127.0.0.1/32",
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);
const ACTIONS =
  /^(New (item|namespace)|Create|Import|Copy to|Edit|Delete |Restore|Recreate|Publish|Save|Add schema|Roll back|Abort|Pause|Promote|Enable)/;

let adminToken: string | undefined;

async function asAdmin(method: string, path: string, body?: unknown, client?: string) {
  adminToken ??= await env.muster.adminToken();
  const headers = {
    Authorization: `Bearer ${adminToken}`,
    ...(client !== undefined && { "Muster-Client": client }),
  };
  return env.muster.call(method, path, body, headers);
}

beforeAll(async () => {
  await asAdmin("PUT", "namespaces/shop", { appNamedLayers: false });
  for (const item of ["cart.yaml", "web/site.yaml", "old.yaml"]) {
    await asAdmin("PUT", `namespaces/shop/configs/${item}`, "pool: 1\n");
  }
  await asAdmin("PUT", "namespaces/shop/configs/cart.yaml", "pool: 2\n");
  await asAdmin("PUT", "namespaces/shop/rollouts/cart.yaml?clients=cart-1", "pool: 3\n");
  await asAdmin("DELETE", "namespaces/shop/configs/old.yaml");
  const grants = [{ verbs: ["publish"], on: "/namespaces/shop/configs/web" }];
  await asAdmin("PUT", "access/roles/web", { grants });
});

async function signIn(name: string, roles: readonly string[]): Promise<BrowserWindow> {
  const { token } = await asAdmin("POST", "access/tokens", { name, roles });
  const browser = await env.openWindow();
  await browser.page.setExtraHTTPHeaders({ Authorization: `Bearer ${String(token)}` });
  return browser;
}

function actionsOf({ page }: BrowserWindow): Promise<string[]> {
  return page.getByRole("button", { name: ACTIONS }).allTextContents();
}

test("a user without grants is told so, and the page stops asking", async () => {
  await asAdmin("PUT", "access/roles/nothing", { grants: [] });
  const browser = await signIn("newcomer", ["nothing"]);
  const { page } = browser;
  await page.clock.install();
  await browser.go("/");
  await page.getByRole("heading", { name: "No rights" }).waitFor();
  await page.getByRole("banner").getByText("No rights").waitFor();
  const denied: string[] = [];
  page.on("response", (response) => response.status() === 403 && denied.push(response.url()));

  // The page asks for the user's grants every 30 seconds.
  await asAdmin("PUT", "access/roles/nothing", { grants: [{ verbs: ["read"], on: "/" }] });
  await page.clock.runFor(31_000);
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  await page.getByText("Live", { exact: true }).waitFor();
  expect(denied).toEqual([]);
  browser.expectNoErrors();
});

test("a publisher without reveal rotates a secret", async () => {
  await asAdmin("PUT", "namespaces/vault");
  const item = "namespaces/vault/configs/db.yaml";
  await asAdmin("PUT", `${item}?secret=true`, "password: hunter2\n");
  const grants = [{ verbs: ["read", "publish"], on: "/namespaces/vault" }];
  await asAdmin("PUT", "access/roles/rotation", { grants });
  const browser = await signIn("rotator", ["rotation"]);
  const { page } = browser;
  await browser.go("/ns/vault/configs/db.yaml");
  await page.getByRole("button", { name: "Replace content" }).click();
  await page.getByLabel("New content").fill("password: hunter3\n");
  await page.getByRole("button", { name: "Continue" }).click();
  await confirmDialog(page, "Publish");
  await page.getByText("release 2").waitFor();
  await page.getByText("You need the reveal permission").waitFor();
  expect(await asAdmin("GET", item)).toBe("password: hunter3\n");
  await asAdmin("DELETE", "namespaces/vault?force=true");
  browser.expectNoErrors();
});

test("a reader is offered no write actions", async () => {
  const browser = await signIn("viewer", ["reader"]);
  const { page } = browser;
  for (const [path, loaded] of [
    ["/namespaces", "100 releases"],
    ["/ns/shop/configs", "cart.yaml"],
    ["/ns/shop/configs?view=deleted", "old.yaml"],
    ["/ns/shop/configs/old.yaml", "This item was deleted"],
    ["/ns/shop/configs/cart.yaml?tab=history", "1 property"],
    ["/ns/shop/configs/cart.yaml?tab=rollout", "Test targeting"],
    ["/ns/shop/configs/cart.yaml?tab=details", "No JSON Schema"],
    ["/ns/shop/configs/cart.yaml", "read-only"],
  ] as const) {
    await browser.go(path);
    await page.getByText(loaded).waitFor();
    expect(await actionsOf(browser), path).toEqual([]);
  }
  const editor = page.getByRole("textbox", { name: "Content of cart.yaml" });
  expect(await editor.getAttribute("aria-readonly")).toBe("true");

  await browser.go("/ns/shop/applications/cart");
  await page.getByRole("button", { name: "Preview changes" }).click();
  await page.getByRole("row", { name: "pool not set 2" }).waitFor();
  expect(await actionsOf(browser)).toEqual([]);
  browser.expectNoErrors();
});

test("a folder's publisher can write only there, and is not asked for a name", async () => {
  const browser = await signIn("web-team", ["reader", "web"]);
  const { page } = browser;
  await browser.go("/ns/shop/configs");
  await expect.poll(() => actionsOf(browser)).toEqual(["New item"]);
  await page.getByRole("button", { name: "New item" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("flags.yaml");
  expect(await dialog.getByRole("button", { name: "Continue" }).isDisabled()).toBe(true);
  await dialog.getByLabel("Name").fill("web/flags.yaml");
  await confirmDialog(page, "Continue");

  await write(page, "web/flags.yaml", "beta: true\n");
  await page.keyboard.press("Control+s");
  await dialog.getByLabel("Message").waitFor();
  expect(await dialog.getByLabel("Your name").count()).toBe(0);
  await confirmDialog(page, "Publish");
  await page.getByText(/release 1, .* by .*web-team/).waitFor();
  browser.expectNoErrors();
});

describe("a team that may see only its own application", () => {
  const CART =
    "db:\n  url: jdbc:postgresql://db.shop.example/cart\n  pool: 16\ncheckout:\n  retries: 3\n";
  const PROCESSES = Array.from({ length: 8 }, (_, index) => `cart-${index + 1}`);
  const production = (method: string, path: string, body?: unknown, client?: string) =>
    asAdmin(method, `namespaces/production${path}`, body, client);
  const publish = (item: string, content: string, author: string, message: string) =>
    production("PUT", `/configs/${item}?${new URLSearchParams({ author, message })}`, content);

  /** Loads cart's configuration in each process. One that gets a pool of 0 rejects cart.yaml. */
  async function reload(): Promise<void> {
    for (const id of PROCESSES) {
      const { layers, properties } = (await production(
        "GET",
        "/effective/cart?profile=prod",
        undefined,
        id,
      )) as {
        layers: { item: string; revision: number }[];
        properties: { key: string; value: string }[];
      };
      const isBad = properties.some(({ key, value }) => key === "db.pool" && value === "0");
      for (const { item, revision } of layers) {
        const failed = isBad && item === "cart.yaml" ? "&failed=db.pool+must+be+at+least+1" : "";
        await production("PUT", `/reports/${item}?revision=${revision}${failed}`, undefined, id);
      }
    }
  }

  let members = 0;

  /** Opens the overview as a member of the team. Records the clicks and the denied requests. */
  async function openAsTeam() {
    const browser = await signIn(`cart-dev-${++members}`, ["team-cart"]);
    const { page } = browser;
    const denied: string[] = [];
    page.on("response", (response) => {
      if (response.status() === 403) denied.push(response.url());
    });
    await browser.go("/");
    const clicks = await page.evaluateHandle(() => {
      const counter = { count: 0 };
      document.addEventListener("pointerdown", () => counter.count++, true);
      return counter;
    });
    return {
      browser,
      page,
      dialog: page.getByRole("dialog"),
      openCart: () => page.getByRole("link", { name: "cart", exact: true }).first().click(),
      countClicks: () => clicks.evaluate(({ count }) => count),
      expectNoDeadEnd: () => {
        expect(denied).toEqual([]);
        browser.expectNoErrors();
      },
    };
  }

  beforeAll(async () => {
    await production("PUT", "", { rollout: { steps: "25:10m,50:30m,100" } });
    await publish(
      "application.yaml",
      "log.level: info\nhttp.timeout: 5s\n",
      "platform",
      "Defaults",
    );
    await publish("cart.yaml", CART, "ann", "Add the cart");
    await publish("cart-prod.yaml", "cache.size: 5000\n", "ann", "Size the cache");
    await publish("billing.yaml", "currency: EUR\n", "bob", "Add billing");
    await production("PUT", "/configs/cart/keys.yaml?secret=true", "key: hunter2\n");
    for (const [index, id] of [...PROCESSES, "billing-1"].entries()) {
      const instance = {
        address: `10.0.0.${index + 1}`,
        port: 80,
        version: "2.4.1",
        ttlSeconds: 600,
      };
      await production("PUT", `/services/${id.replace(/-.*/, "")}/instances/${id}`, instance);
    }
    await reload();
  });

  test("gets its role from the application's page, and meets no dead end", async () => {
    const admin = await signIn("operator", ["admin"]);
    await admin.go("/ns/production/applications/cart");
    await admin.page.getByRole("button", { name: "Give a team access" }).click();
    await admin.page.getByText("Read the shared files").waitFor();
    await admin.page.getByLabel("Services that it calls").fill("catalog, stock");
    await admin.checkAccessibility("team-access");
    await confirmDialog(admin.page, "Create role");
    const can = async (verb: string, name: string, kind = "configs") => {
      const on = encodeURIComponent(`/namespaces/production/${kind}/${name}`);
      const query = `token=cart-dev-1&verb=${verb}&on=${on}`;
      return (await asAdmin("GET", `access/can?${query}`)).allowed;
    };

    const { browser, page, expectNoDeadEnd } = await openAsTeam();
    expect(await can("publish", "cart-prod.yaml")).toBe(true);
    expect(await can("read", "application-eu.yaml")).toBe(true);
    expect(await can("publish", "application.yaml")).toBe(false);
    expect(await can("read", "billing.yaml")).toBe(false);
    expect(await can("reveal", "cart/keys.yaml")).toBe(false);
    expect(await can("publish", "cart+eu.yaml")).toBe(true);
    expect(await can("read", "stock", "services")).toBe(true);
    expect(await can("read", "billing", "services")).toBe(false);

    await page.getByRole("link", { name: "cart", exact: true }).waitFor();
    const entries = await page
      .getByRole("navigation", { name: "Main" })
      .getByRole("link", { includeHidden: true })
      .evaluateAll((links) => links.map((link) => link.getAttribute("href")?.slice(1) ?? ""));
    expect(entries).toContain("/ns/production/applications");
    const own = [
      "applications/cart",
      "applications/cart?tab=instances",
      "applications/cart?tab=timeline",
    ]
      .concat("configs/cart.yaml", "configs/application.yaml", "services/cart")
      .map((path) => `/ns/production/${path}`);
    for (const path of [...entries, ...own]) {
      await browser.go(path);
      await browser.settle();
      const text = await page.getByRole("main").innerText();
      expect(text, path).not.toMatch(/permission denied|request failed|not-allowed|billing/i);
    }
    expectNoDeadEnd();
  });

  test("changes one value with a canary in 4 clicks, and corrects it after a halt", async () => {
    const { browser, page, dialog, openCart, countClicks, expectNoDeadEnd } = await openAsTeam();
    await openCart();
    await editValue(page, "db.pool for no profile", "0");
    await dialog.getByRole("button", { name: "Add and review" }).click();
    await dialog.getByText("Namespace production").waitFor();
    await confirmDialog(page, "Start canary", "Shrink the pool");
    const rollout = page.getByRole("region", { name: "Rollout of cart.yaml" });
    await rollout.getByRole("listitem", { name: "Canary 25%: current" }).waitFor();
    expect(await countClicks()).toBe(4);
    expect(await production("GET", "/configs/cart.yaml")).toBe(CART);

    const state = async () => {
      await reload();
      return (await production("GET", "/change-requests/1/progress")).state;
    };
    await expect.poll(state).toBe("halted");
    await rollout.getByText(/Halted.*db.pool must be at least 1/).waitFor();
    await browser.checkMainView("application-halted");
    await rollout.getByRole("button", { name: "Abort and correct" }).click();
    await page.getByText("Correcting request 1").waitFor();
    await editValue(page, "db.pool for no profile", "8");
    await dialog.getByRole("button", { name: "Add and review" }).click();
    await dialog.getByRole("row", { name: "db.pool 16 8" }).waitFor();
    await confirmDialog(page, "Start canary");
    const canaries = rollout.getByRole("list", { name: "Canaries" }).getByRole("listitem");
    const names = async () => {
      await reload();
      return canaries.allTextContents();
    };
    await expect
      .poll(names)
      .toEqual([expect.stringMatching(/^cart-\d$/), expect.stringMatching(/^cart-\d$/)]);
    await rollout.getByText("If the canaries stay healthy, it goes to 50%").waitFor();
    await browser.checkAccessibility("application-rollout");

    await rollout.getByRole("button", { name: "Publish to all" }).click();
    await confirmDialog(page, "Publish to all");
    await rollout.waitFor({ state: "detached" });
    expect(await production("GET", "/configs/cart.yaml")).toBe(CART.replace("16", "8"));
    expectNoDeadEnd();
  });

  test("changes two files as one in at most 8 clicks", async () => {
    const { browser, page, dialog, openCart, countClicks, expectNoDeadEnd } = await openAsTeam();
    await openCart();
    await editValue(page, "checkout.retries for no profile", "5");
    await confirmDialog(page, "Add to pending change");
    await page
      .getByRole("group", { name: "Files" })
      .getByRole("link", { name: "cart-prod.yaml" })
      .click();
    await write(page, "cart-prod.yaml", "cache.size: 9000\n");
    await page.getByRole("button", { name: "Review change" }).click();
    await dialog.getByText("+cache.size: 9000").waitFor();
    await dialog.getByText("+  retries: 5").waitFor();
    await browser.checkAccessibility("pending-change");
    await confirmDialog(page, "Start canary", "Prepare for the sale");
    await page.getByText("rolling out", { exact: true }).waitFor();
    expect(await countClicks()).toBe(7);

    await production("POST", "/rollouts/cart.yaml?promote=true");
    const { changes } = await production("GET", "/changes?limit=1");
    expect(changes).toMatchObject([{ items: [{ name: "cart-prod.yaml" }, { name: "cart.yaml" }] }]);
    expectNoDeadEnd();
  });

  test("finds and rolls back the change that broke the application in at most 4 clicks", async () => {
    await publish(
      "application.yaml",
      "log.level: warn\nhttp.timeout: 5s\n",
      "platform",
      "Log less",
    );
    const good = await production("GET", "/configs/cart.yaml");
    await publish(
      "cart.yaml",
      CART.replace("16", "0").replace(": 3", ": 5"),
      "ann",
      "Save connections",
    );
    await publish("billing.yaml", "currency: USD\n", "bob", "Bill in dollars");
    await reload();
    const { browser, page, dialog, countClicks, expectNoDeadEnd } = await openAsTeam();
    const concerns = page.getByRole("list", { name: "Needs attention" });
    await concerns.getByText("rejecting").waitFor();
    await browser.checkAccessibility("overview-team");
    await concerns.getByRole("link", { name: "cart", exact: true }).click();
    const entry = (hasText: string) =>
      page
        .getByRole("list", { name: "Timeline" })
        .getByRole("listitem")
        .filter({ hasText })
        .first();
    await entry("Save connections").getByText("+  pool: 0").waitFor();
    await entry("Log less").getByText("shared", { exact: true }).waitFor();
    await entry("Prepare for the sale")
      .getByText("needs permission to publish application.yaml")
      .waitFor();
    await browser.checkMainView("application-timeline");
    await entry("Log less").getByRole("button", { name: "Roll back to here" }).click();
    await dialog.getByRole("row", { name: "db.pool 0 8" }).waitFor();
    await confirmDialog(page, "Roll back");
    expect(await countClicks()).toBe(3);
    expect(await production("GET", "/configs/cart.yaml")).toBe(good);
    expect(await production("GET", "/configs/billing.yaml")).toContain("USD");
    await reload();
    await page.getByRole("main").getByText("current", { exact: true }).waitFor();

    // Repeating it changes nothing, and a release after the preview is not rolled back unseen.
    await entry("Log less").getByRole("button", { name: "Roll back to here" }).click();
    await dialog.getByRole("button", { name: "Nothing to change" }).waitFor();
    await confirmDialog(page, "Cancel");
    await publish("cart.yaml", CART, "ann", "Start over");
    await entry("Log less").getByRole("button", { name: "Roll back to here" }).click();
    await dialog.getByRole("row", { name: "db.pool 16 8" }).waitFor();
    await publish("cart-prod.yaml", "cache.size: 1\n", "ann", "Meanwhile");
    await dialog.getByRole("button", { name: "Roll back" }).click();
    await dialog.getByText("Items changed after this preview").waitFor();
    expect(await production("GET", "/configs/cart.yaml")).toBe(CART);
    await confirmDialog(page, "Cancel");

    const shared: unknown = await production("GET", "/configs/application.yaml");
    await entry("Prepare for the sale")
      .getByRole("button", { name: "Roll back own files" })
      .click();
    await confirmDialog(page, "Roll back");
    expect(await production("GET", "/configs/cart.yaml")).toBe(good);
    expect(await production("GET", "/configs/application.yaml")).toBe(shared);
    expectNoDeadEnd();
  });

  test("is warned of a Git source, and has its change reviewed by a colleague", async () => {
    const git = await startGitServer();
    await git.pushFiles(
      { "application.yaml": "log.level: info\n", "cart.yaml": CART },
      "Move to Git",
    );
    await production("PUT", "", { rollout: { steps: "none" } });
    await production("PUT", "/source?allow=delete,drop", { url: git.url, ref: "main" });
    await expect
      .poll(() => production("GET", "/configs/application.yaml"))
      .toBe("log.level: info\n");
    await production("PUT", "", { approvals: 1 });

    const { page, dialog, openCart, expectNoDeadEnd } = await openAsTeam();
    await openCart();
    await editValue(page, "db.pool for no profile", "20");
    await dialog.getByRole("button", { name: "Add and review" }).click();
    await dialog.getByRole("list", { name: "Warnings" }).getByText(/Git/).waitFor();
    await confirmDialog(page, "Request change", "A larger pool");

    const colleague = await openAsTeam();
    await colleague.browser.go("/inbox");
    await colleague.page.getByRole("link", { name: /A larger pool/ }).click();
    await colleague.page.getByRole("button", { name: "Approve" }).click();
    await confirmDialog(colleague.page, "Approve");
    await colleague.page.getByRole("button", { name: "Publish", exact: true }).click();
    await page.getByText("published", { exact: true }).waitFor();
    expect(await production("GET", "/configs/cart.yaml")).toContain("pool: 20");
    colleague.expectNoDeadEnd();
    expectNoDeadEnd();
  });
});
