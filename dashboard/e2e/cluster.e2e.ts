import { expect, test } from "vitest";
import { NARROW, type BrowserWindow } from "./browser";
import { confirmDialog, write } from "./editing";
import { freePort } from "./muster";
import { TestEnvironment } from "./environment";
import { ROUTES } from "./tour/routes";

const env = TestEnvironment.create(3, "-Dmuster.outbound.allow=127.0.0.1/32");

test("shows each member's status and compares their state digests", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/cluster");
  const members = page.getByRole("grid", { name: "Members" });
  await expect.poll(() => members.getByRole("row", { name: /GiB of .* GiB/ }).count()).toBe(3);
  await page.getByText("n1, n2 and n3 have the same state").waitFor();
  await browser.checkMainView("cluster");

  await env.muster.call("PUT", "namespaces/shop");
  const digests = page.getByRole("list", { name: "Digests" });
  const before = await digests.textContent();
  await page.getByRole("button", { name: "Compare again" }).click();
  await expect.poll(() => digests.textContent()).not.toBe(before);
  await page.getByText("n1, n2 and n3 have the same state").waitFor();
  browser.expectNoErrors();
});

test("an administrator adds and removes a learner and transfers leadership", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  await browser.go("/cluster");
  await page.getByRole("button", { name: "Add member" }).click();
  await dialog.getByRole("textbox", { name: "Name" }).fill("n4");
  await dialog
    .getByRole("textbox", { name: "Cluster address" })
    .fill(`127.0.0.1:${await freePort()}`);
  await browser.checkAccessibility("cluster-add-member");
  await dialog.getByRole("button", { name: "Add", exact: true }).click();
  const learner = page.getByRole("row", { name: /n4 \S+ unreachable learner/ });
  await learner.waitFor();
  await page.getByText("3 of 3").waitFor();

  await page.getByRole("button", { name: "Make voter n4" }).click();
  const rejected = page.waitForResponse("**/n4/promote");
  await dialog.getByRole("button", { name: "Make voter" }).click();
  const { detail } = (await (await rejected).json()) as { detail: string };
  await dialog.getByText(detail).waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("button", { name: "Remove n4" }).click();
  await dialog.getByRole("textbox").fill("n4");
  await dialog.getByRole("button", { name: "Remove" }).click();
  await dialog.waitFor({ state: "detached" });
  await learner.waitFor({ state: "detached" });

  const next = (await env.muster.call("GET", "cluster")).leader === "n1" ? "n2" : "n1";
  await page.getByRole("button", { name: `Make leader ${next}` }).click();
  await dialog.getByRole("button", { name: "Transfer" }).click();
  await page.getByRole("row", { name: new RegExp(`^${next} (this node )?\\S+ leader`) }).waitFor();
});

test("the data budget is set for the whole cluster", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  let release: () => void = () => undefined;
  const released = new Promise<void>((done) => (release = done));
  await page.route("**/cluster/settings", async (route) => {
    await released;
    await route.continue();
  });
  await browser.go("/cluster");
  const change = page.getByRole("button", { name: "Change" });
  // The button is disabled until the settings have loaded.
  await expect.poll(() => change.isDisabled()).toBe(true);
  release();
  await change.click();
  await page.getByRole("textbox", { name: "Budget" }).fill("2.5");
  await browser.checkAccessibility("cluster-budget");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("of 2.5 GiB").waitFor();
  const settings = await env.muster.call("GET", "cluster/settings");
  expect(settings.dataBudgetBytes).toBe(2.5 * 2 ** 30);
  browser.expectNoErrors();
});

test("a killed node is shown as unreachable until it restarts", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  for (let number = 1; number <= 28; number++)
    await env.muster.call("PUT", `hosts/10.9.0.${number}/maintenance`, { reason: "new disk" });
  await page.setViewportSize(NARROW);
  await browser.go("/");
  await page.getByRole("heading", { name: "Nothing needs attention" }).waitFor();
  await page.getByRole("button", { name: "28 notices" }).click();
  await env.muster.node(2).kill();
  const first = page.getByRole("main").getByRole("listitem").first();
  await first.getByText(/n3 is unreachable. One more failure stops all writes/).waitFor();
  expect((await first.boundingBox())?.y).toBeLessThan(NARROW.height / 2);
  await browser.checkAccessibility("overview-node-lost");

  await first.getByRole("link", { name: "Members" }).click();
  await page.getByRole("row", { name: /n3 127\.0\.0\.1:\d+ unreachable no response/ }).waitFor();
  await page.getByText("n1 and n2 have the same state; n3 did not respond").waitFor();
  await browser.checkAccessibility("cluster-node-lost");
  env.muster.node(2).start();
  await page.getByRole("row", { name: /n3 \S+ follower/ }).waitFor();
  browser.expectNoErrors();
});

/** Opens a window in which a user of the team `shop` has signed in. */
async function openTeamWindow(): Promise<BrowserWindow> {
  const grants = [{ verbs: ["read", "publish"], on: "/namespaces/shop" }];
  await env.muster.call("PUT", "access/roles/shop", { grants });
  const { password } = await env.muster.call("PUT", "access/users/mary", { roles: ["shop"] });
  const browser = await env.openWindow();
  const response = await browser.page.request.post(`${env.url}/api/v1/access/session`, {
    data: { name: "mary", password },
  });
  expect(response.status()).toBe(200);
  // These nodes require no authentication, so they ignore the cookie but not a header.
  const cookies = await browser.page.context().cookies();
  const secret = cookies.find(({ name }) => name === "muster-token")?.value;
  await browser.page.setExtraHTTPHeaders({ Authorization: `Bearer ${String(secret)}` });
  return browser;
}

/** Returns an address for each route of the router. It fails if a route has a new parameter. */
function allPages(values: Readonly<Record<string, string>>): string[] {
  return ROUTES.map((route) =>
    route.replace(/:\w+|\w+\/\*/g, (name) => values[name] ?? expect.unreachable(name)),
  );
}

/** Opens each page without a reload, waits until nothing on it is loading, and checks it. */
async function visit(
  { page }: BrowserWindow,
  paths: readonly string[],
  check: (path: string) => Promise<void>,
) {
  const heading = page.getByRole("heading", { level: 1 });
  const loading = page.locator(".pf-v6-c-skeleton, .pf-v6-c-spinner");
  for (const path of paths) {
    // The previous page stays until the next one has loaded. A known page between them tells them apart.
    await page.goto(`${env.url}/#/search`);
    await heading.getByText("Search").waitFor();
    if (path !== "/search") {
      await page.goto(`${env.url}/#${path}`);
      await heading.filter({ hasNotText: "Search" }).waitFor();
    }
    await expect.poll(() => loading.count(), { message: path }).toBe(0);
    await check(path);
  }
}

test(
  "without a quorum no page is live or waits forever, and all recover",
  { timeout: 240_000 },
  async () => {
    const { muster } = env;
    await muster.node(2).ready();
    await muster.call("PUT", "namespaces/shop");
    await muster.call("PUT", "namespaces/shop/configs/cart/application.yaml", "pool: 1\n");
    const instance = { address: "127.0.0.1", port: 80, ttlSeconds: 600 };
    await muster.call("PUT", "namespaces/shop/services/cart/instances/cart-1", instance);
    const session = await muster.call("POST", "sessions", { ttlSeconds: 3_600 });
    await muster.call("POST", "namespaces/shop/counters/nightly", { add: 1 });
    const changes = [{ item: "web.yaml", content: "pool: 1\n" }];
    await muster.call("POST", "namespaces/shop/change-requests", { changes });
    // Nothing in this test sends it an event.
    const webhook = { url: `${muster.url}/no-receiver`, events: ["review.*"] };
    await muster.call("PUT", "namespaces/shop/webhooks/nightly", webhook);
    const pages = allPages({
      ":namespace": "shop",
      ":service": "cart",
      ":kind": "counters",
      ":name": "nightly",
      ":number": "1",
      ":id": String(session.id),
      "applications/*": "applications/cart",
      "configs/*": "configs/cart/application.yaml",
      "tree/*": "tree",
    });
    const [admin, team, publisher] = [
      await env.openWindow(),
      await openTeamWindow(),
      await env.openWindow(),
    ];
    // The page Events has a tab of that name.
    const live = ({ page }: BrowserWindow) =>
      page.getByText("Live", { exact: true }).and(page.locator(":not([role=tab] *)"));
    const calm = team.page.getByText("Nothing needs attention");
    const agreement = admin.page.getByText("n1, n2 and n3 have the same state");
    await admin.go("/cluster");
    await agreement.waitFor();
    await team.go("/");
    await team.page.getByRole("button", { name: "mary" }).waitFor();
    await calm.waitFor();
    await publisher.go("/ns/shop/configs/cart/application.yaml");
    await write(publisher.page, "cart/application.yaml", "pool: 2\n");
    let loads = 0;
    for (const browser of [admin, team, publisher]) {
      await live(browser).waitFor();
      browser.page.on("load", () => loads++);
    }

    const others = [muster.node(1), muster.node(2)];
    await Promise.all(others.map((node) => node.kill()));
    for (const { page } of [admin, team, publisher])
      await page.getByText(/Not live since/).waitFor();
    await admin.page.getByText("Inconclusive: only n1 responded").waitFor();
    await team.page.getByText("No leader: writes are unavailable").waitFor();
    expect(await calm.count()).toBe(0);

    await publisher.page.keyboard.press("Control+s");
    await team.page.getByRole("button", { name: "mary" }).click();
    await team.page.getByRole("button", { name: "Sign out" }).click();
    await admin.page.getByRole("button", { name: "Change" }).click();
    await admin.page.getByRole("textbox", { name: "Budget" }).fill("3");
    await admin.page.getByRole("button", { name: "Save", exact: true }).click();
    await publisher.page.getByText("Nothing was published").waitFor();
    await team.page.getByText("You are still signed in").waitFor();
    await team.page.keyboard.press("Escape");
    await team.checkAccessibility("no-quorum");
    await admin.page.getByRole("dialog").getByText("Request failed").waitFor();
    await admin.page.getByRole("button", { name: "Cancel" }).click();
    for (const browser of [admin, team]) {
      await visit(browser, pages, async (path) => {
        expect(
          await live(browser).or(browser.page.getByText("Nothing needs attention")).count(),
          path,
        ).toBe(0);
      });
    }

    for (const node of others) node.start();
    for (const browser of [admin, team]) {
      await live(browser).waitFor({ timeout: 90_000 });
      const main = browser.page.getByRole("main");
      // The team's role does not allow every page.
      const failures = main
        .locator(".pf-v6-c-alert", { hasText: /(Request|Refresh) failed/ })
        .filter({ hasNotText: "not-allowed" })
        .or(main.getByText(/^(unavailable|unreachable)$|No leader/));
      await visit(browser, pages, (path) =>
        expect.poll(() => failures.count(), { message: path }).toBe(0),
      );
    }
    await confirmDialog(publisher.page, "Publish");
    expect(await muster.call("GET", "namespaces/shop/configs/cart/application.yaml")).toBe(
      "pool: 2\n",
    );
    expect(loads).toBe(0);
    for (const browser of [admin, team, publisher]) browser.expectNoErrors();
  },
);
