import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NARROW, WIDE, type BrowserWindow } from "../browser";
import { TestEnvironment } from "../environment";
import { NAMESPACE, populate, type Api } from "./data";
import { ROUTES, sectionOf } from "./routes";
import { Tour } from "./Tour";
import { Visitor } from "./Visitor";

/** Only old bookmarks lead to this section, so the menu has no entry for it. */
const REDIRECT = "effective";
const SECTIONS = [...new Set(ROUTES.map(sectionOf))].filter((section) => section !== REDIRECT);

/** The sections that the team's role does not allow. */
const NOT_FOR_TEAMS = [
  ...["source", "migration", "regions", "coordination", "webhooks"],
  ...["tree", "sessions", "cluster", "access"],
];

/** Some dialogs that a section must open. Most are behind a link, a tab or another button. */
const DIALOGS: Readonly<Record<string, readonly string[]>> = {
  applications: ["Edit pool", "Abort the rollout of cart.yaml?"],
  configs: ["New item", "Rename cart", "Replace cart/keys.yaml", "Roll back to release 1"],
  changes: ["Review change request 1", "Correct change request 1"],
  services: ["Register an instance", "Deregister this instance?"],
  coordination: ["New counter", "Force billing to release pool?"],
  tree: ["Delete archive?"],
  access: ["New token", "New user", "New role"],
};

const VISITS = [
  { user: "operator", viewport: WIDE },
  { user: "operator", viewport: NARROW },
  { user: "developer", viewport: WIDE },
  { user: "developer", viewport: NARROW },
] as const;

const env = TestEnvironment.create(
  1,
  "-Dmuster.access.tokens-on-loopback=true",
  "-Dmuster.outbound.allow=127.0.0.1/32",
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);
let api: Api;
const passwords = { operator: "", developer: "" };

beforeAll(async () => {
  const admin = { Authorization: `Bearer ${await env.muster.adminToken()}` };
  api = (method, path, body, headers) =>
    env.muster.call(method, path, body, { ...admin, ...headers });
  // The server refuses the events, so the webhook's page has failed deliveries to show.
  await populate(api, `${env.muster.url}/api/v1/no-receiver`);
  const createUser = async (name: string, role: string) =>
    String((await api("PUT", `access/users/${name}`, { roles: [role] })).password);
  passwords.operator = await createUser("operator", "admin");
  passwords.developer = await createUser("developer", "market-cart");
});

async function signIn({ page }: BrowserWindow, name: keyof typeof passwords): Promise<void> {
  const data = { name, password: passwords[name] };
  const response = await page.request.post(`${env.url}/api/v1/access/session`, { data });
  expect(response.status()).toBe(200);
}

describe.for(VISITS)("$user at $viewport.width pixels", ({ user, viewport }) => {
  let browser: BrowserWindow;
  let visitor: Visitor;
  let tour: Tour;

  // Loading the dashboard takes longer than most of these tests, so they share a window.
  beforeAll(async () => {
    browser = await env.openSharedWindow();
    await browser.page.setViewportSize(viewport);
    await signIn(browser, user);
    visitor = await Visitor.open(browser.page, env.url);
    tour = new Tour(visitor, true);
  });
  afterAll(() => browser.close());

  test.for(SECTIONS)("%s", async (section, { signal }) => {
    const reached = await tour.visit(section, signal);
    const { faults, dialogs } = visitor.takeFindings();
    expect(faults).toEqual([]);
    const isAllowed = user === "operator" || !NOT_FOR_TEAMS.includes(section);
    const routes = ROUTES.filter((route) => isAllowed && sectionOf(route) === section);
    expect(reached).toEqual(routes.sort());
    if (isAllowed) expect(dialogs).toEqual(expect.arrayContaining([...(DIALOGS[section] ?? [])]));
  });

  test("the top bar, and an old bookmark", async () => {
    const { page } = visitor;
    const button = (name: string) => page.getByRole("banner").getByRole("button", { name });
    await visitor.attempt("top bar", async () => {
      await visitor.returnTo(`/ns/${NAMESPACE}/${REDIRECT}?app=cart`);
      await page.getByRole("heading", { level: 1, name: "cart" }).waitFor();
      await visitor.press(button(NAMESPACE));
      await button("Go to").click();
      await visitor.cancelDialog();
      await button(user).click();
      await page.getByRole("button", { name: "Change password" }).click();
      await page.getByRole("dialog", { name: /^Signed in/ }).waitFor({ state: "detached" });
      await visitor.cancelDialog();
      await visitor.press(button("Dark theme"));
    });
    expect(visitor.takeFindings()).toEqual({ faults: [], dialogs: ["Go to", "Change password"] });
  });
});

test("finds a dead tab, a dead button, an error and a failed request", async ({ signal }) => {
  const browser = await env.openWindow();
  const { page } = browser;
  await signIn(browser, "operator");
  await page.route("**/services/cart/subscribers*", (route) => route.fulfill({ status: 400 }));
  await page.addInitScript(() => {
    const sabotage = (event: MouseEvent) => {
      const name = (event.target as HTMLElement).innerText;
      if (name === "Zones" || name === "Register instance") event.stopPropagation();
      if (name === "Settings") console.error("broken");
    };
    window.addEventListener("click", sabotage, true);
  });
  const visitor = await Visitor.open(page, env.url, 500);
  await new Tour(visitor, false).visit("services", signal);
  const register = page.getByRole("button", { name: "Register instance" });
  await visitor.attempt("register", () => visitor.press(register));
  const faults = visitor.takeFindings().faults.join("\n");
  expect(faults).toContain('tab "Zones": the tab is not selected');
  expect(faults).toContain("register: nothing happens");
  expect(faults).toContain('tab "Settings": the console says "broken"');
  expect(faults).toMatch(/400 for .*\/subscribers/);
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
  for (const id of ids) await report(id, { status: "fail", output: "no database" });
  const browser = await env.openWindow();
  const { page } = browser;
  await page.setViewportSize(NARROW);
  await signIn(browser, "operator");
  await browser.go("/");

  const outage = page
    .getByRole("list", { name: "Needs attention now" })
    .getByRole("listitem")
    .filter({ hasText: "payment" });
  await outage.getByRole("link").first().click();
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
  await page
    .getByRole("heading", { name: /needs? attention/ })
    .first()
    .waitFor();
  await outage.waitFor({ state: "detached" });
  browser.expectNoErrors();
});
