import { beforeAll, expect, test } from "vitest";
import { NARROW, WIDE } from "../browser";
import type { TestEnvironment } from "../environment";
import { NAMESPACE, populate, type Api } from "./data";
import { Tour } from "./Tour";
import { Visitor } from "./Visitor";

/** Only old bookmarks use this route, so nothing links to it. */
const REDIRECT = "/ns/:namespace/effective";
/** The routes that a team's role does not allow. */
const NOT_FOR_TEAMS = [
  "/ns/:namespace/source",
  "/ns/:namespace/migration",
  "/ns/:namespace/regions",
  "/ns/:namespace/coordination",
  "/ns/:namespace/coordination/:kind",
  "/ns/:namespace/coordination/:kind/:name",
  "/ns/:namespace/webhooks",
  "/ns/:namespace/webhooks/:name",
  "/tree/*",
  "/sessions",
  "/sessions/:id",
  "/cluster",
  "/access",
];

/** Defines the tests that click through the whole dashboard. The server must require tokens. */
export function tourSuite(env: TestEnvironment): void {
  let api: Api;
  let users = 0;

  beforeAll(async () => {
    const admin = { Authorization: `Bearer ${await env.muster.adminToken()}` };
    api = (method, path, body, headers) =>
      env.muster.call(method, path, body, { ...admin, ...headers });
    await env.deleteNamespaces(admin);
    // The server refuses the events, so the webhook's page has failed deliveries to show.
    await populate(api, `${env.muster.url}/api/v1/no-receiver`);
  });

  /** Signs in as a new user with this role, and waits for the overview. */
  async function signIn(role: string, viewport: typeof WIDE) {
    const name = `user-${++users}`;
    const { password } = await api("PUT", `access/users/${name}`, { roles: [role] });
    const browser = await env.openWindow();
    const { page } = browser;
    await page.setViewportSize(viewport);
    await page.goto(env.url);
    await page.getByLabel("Username").fill(name);
    await page.getByLabel("Password").fill(String(password));
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
    await page.getByRole("banner").getByRole("button", { name: NAMESPACE }).waitFor();
    return { browser, page, name };
  }

  async function visitAll(role: string, viewport: typeof WIDE) {
    const { page, name } = await signIn(role, viewport);
    const visitor = await Visitor.of(page);
    // The audit log also links to the namespaces of earlier tests.
    const tour = new Tour(visitor, (to) => !to.startsWith("/ns/") || to.includes(NAMESPACE));
    await tour.visitAll();
    await visitor.attempt("account", async () => {
      await page.getByRole("banner").getByRole("button", { name }).click();
      await page.getByRole("button", { name: "Change password" }).click();
      await visitor.cancel(page.getByRole("dialog", { name: /password/ }));
    });
    await visitor.attempt("bookmark", async () => {
      await visitor.returnTo(`/ns/${NAMESPACE}/effective?app=cart`);
      await page.getByRole("heading", { level: 1, name: "cart" }).waitFor();
    });
    return {
      width: viewport.width,
      faults: [...visitor.faults],
      missed: tour.missedRoutes.sort(),
      dialogs: [...visitor.dialogs],
    };
  }

  test.for([
    { who: "an administrator", role: "admin", closed: [], dialog: "New webhook" },
    { who: "a team's user", role: "market-cart", closed: NOT_FOR_TEAMS, dialog: "New item" },
  ])(
    "$who uses every page, tab, menu and dialog, on a desktop and on a phone",
    { timeout: 300_000 },
    async ({ role, closed, dialog }) => {
      const results = await Promise.all([WIDE, NARROW].map((size) => visitAll(role, size)));
      for (const { width, faults, missed, dialogs } of results) {
        const at = `at ${width} pixels`;
        expect.soft(faults, at).toEqual([]);
        expect.soft(missed, at).toEqual([REDIRECT, ...closed].sort());
        // These open from a page, from a panel behind a link, and from the top bar.
        const some = [dialog, "Deregister this instance?", "Go to"];
        expect.soft(dialogs, at).toEqual(expect.arrayContaining(some));
      }
    },
  );

  test("finds a dead tab, a dead button, an error, a failed request and a missed page", async () => {
    const { browser, page } = await signIn("admin", WIDE);
    const service = `/ns/${NAMESPACE}/services/cart`;
    await page.route("**/services/cart/subscribers*", (route) => route.fulfill({ status: 400 }));
    await page.addInitScript(() => {
      const sabotage = (event: MouseEvent) => {
        const name = (event.target as HTMLElement).innerText;
        if (name === "Weights" || name === "Deregister") event.stopPropagation();
        if (name === "Settings") console.error("broken");
      };
      window.addEventListener("click", sabotage, true);
    });
    await browser.go(service);
    await page.reload();
    await page.getByRole("link", { name: "cart-1" }).waitFor();
    const visitor = await Visitor.of(page, 1_000);
    const tour = new Tour(visitor, (to) => to.startsWith(service));
    await tour.explore();
    const faults = [...visitor.faults].join("\n");
    expect(faults).toContain('tab "Weights": the tab is not selected');
    expect(faults).toContain('button "Deregister": nothing happens');
    expect(faults).toContain('tab "Settings": the console says "broken"');
    expect(faults).toMatch(/400 for .*\/subscribers/);
    expect(tour.missedRoutes).toContain("/cluster");
    expect(tour.missedRoutes).not.toContain("/ns/:namespace/services/:service");
  });

  test("on a phone, an operator follows an outage to its cause and drains an instance", async () => {
    const payment = `namespaces/${NAMESPACE}/services/payment`;
    const ids = ["payment-7d9f8b6c5d-k2x4q", "payment-7d9f8b6c5d-w8n3z"] as const;
    const report = (id: string, lease: object) =>
      api("PUT", `${payment}/instances/${id}/lease`, lease);
    await api("PUT", payment, { owner: "team-pay" });
    for (const [index, id] of ids.entries()) {
      const instance = { address: `10.0.1.${index + 1}`, port: 80, ttlSeconds: 600 };
      await api("PUT", `${payment}/instances/${id}`, instance);
    }
    const { browser, page } = await signIn("admin", NARROW);
    for (const id of ids) await report(id, { status: "fail", output: "no database" });

    const outage = page
      .getByRole("list", { name: "Needs attention now" })
      .getByRole("listitem")
      .filter({ hasText: "payment" });
    await outage.getByRole("link").first().click({ timeout: 60_000 });
    await page.getByText("No instance of payment is serving").waitFor();
    await page.getByRole("link", { name: ids[0] }).first().click();
    const panel = page.getByRole("region", { name: `Instance ${ids[0]}` });
    await panel.getByText("no database").first().waitFor();

    // The other instance recovers, and this one is taken out for repair.
    await report(ids[1], { status: "pass" });
    await panel.getByRole("button", { name: "Drain", exact: true }).click();
    await panel.getByRole("button", { name: "Undo drain" }).waitFor();
    expect(await api("GET", `${payment}/instances/${ids[0]}`)).toMatchObject({ draining: true });

    await panel.getByRole("button", { name: "Close" }).click();
    await page.getByRole("button", { name: "Navigation" }).click();
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByRole("heading", { level: 1, name: "Overview" }).waitFor();
    await browser.settle();
    await outage.waitFor({ state: "detached" });
    browser.expectNoErrors();
  });
}
