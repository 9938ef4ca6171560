import { createServer, request, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { afterEach, expect, test } from "vitest";
import { NARROW, WIDE } from "./browser";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();
const FIRST_LOAD_BYTES_MAX = 350_000;
/** A screen of 1366 by 768, less the browser's toolbars. */
const LAPTOP = { width: 1366, height: 660 };
let proxy: Server | undefined;

afterEach(() => {
  proxy?.closeAllConnections();
  proxy?.close();
});

/** A proxy that serves Muster under a path prefix and weakens ETags, as nginx does with gzip. */
async function startProxy(prefix: string): Promise<string> {
  const server = createServer((incoming, outgoing) => {
    const path = incoming.url ?? "";
    if (!path.startsWith(`${prefix}/`)) {
      outgoing.writeHead(404).end("outside");
      return;
    }
    const url = env.url + path.slice(prefix.length);
    const upstream = request(
      url,
      { method: incoming.method, headers: incoming.headers },
      (response) => {
        if (response.headers.etag?.startsWith('"'))
          response.headers.etag = `W/${response.headers.etag}`;
        outgoing.writeHead(response.statusCode ?? 502, response.headers);
        response.pipe(outgoing);
      },
    );
    upstream.on("error", () => outgoing.destroy());
    outgoing.on("close", () => upstream.destroy());
    incoming.pipe(upstream);
  });
  proxy = server;
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`;
}

test("it works behind a proxy with a path prefix and weak ETags", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${await startProxy("/ops/muster")}/#/cluster`);
  await page.getByRole("row", { name: /n1/ }).waitFor();
  await page.getByText("Live", { exact: true }).waitFor();

  await env.muster.call("PUT", "tree/job", "before");
  await page.getByRole("link", { name: "Tree" }).click();
  await page.getByRole("treeitem", { name: "job" }).click();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("New data").fill("after");
  await page.getByRole("button", { name: "Save" }).click();
  await expect.poll(() => env.muster.call("GET", "tree/job")).toBe("after");
  browser.expectNoErrors();
});

test("Configs and Services are in the navigation on the first visit", async () => {
  const browser = await env.openWindow();
  const menu = browser.page.getByRole("navigation", { name: "Main" });
  const targets = () =>
    Promise.all(
      ["Configs", "Services"].map((name) => menu.getByRole("link", { name }).getAttribute("href")),
    );
  await browser.go("/");
  expect(await targets()).toEqual(["#/namespaces", "#/namespaces"]);
  await env.muster.call("PUT", "namespaces/first");
  await expect.poll(targets).toEqual(["#/ns/first/configs", "#/ns/first/services"]);

  await env.muster.call("PUT", "namespaces/second");
  await env.muster.call("DELETE", "namespaces/first");
  await expect.poll(targets).toEqual(["#/ns/second/configs", "#/ns/second/services"]);
  browser.expectNoErrors();
});

test("the menu fits a laptop's screen with either group open", async () => {
  const namespace = "a-namespace-whose-name-is-longer-than-the-menu-is-wide";
  await env.muster.call("PUT", `namespaces/${namespace}`);
  const browser = await env.openWindow();
  const { page } = browser;
  const menu = page.getByRole("navigation", { name: "Main" });
  const expectOpen = async (group: string, lastLink: string) => {
    await menu.getByRole("link", { name: lastLink }).waitFor();
    expect(await menu.getByRole("button", { expanded: true }).innerText()).toContain(group);
    const bottom = () => menu.evaluate((element) => element.getBoundingClientRect().bottom);
    await expect.poll(bottom).toBeLessThanOrEqual(LAPTOP.height);
  };
  await page.setViewportSize(LAPTOP);
  await browser.go(`/ns/${namespace}/configs`);
  await expectOpen(namespace, "Webhooks");

  await menu.getByRole("button", { name: "Cluster" }).press("Enter");
  await expectOpen("Cluster", "Events");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await menu.locator("[aria-current=page]", { hasText: "Members" }).waitFor();
  await page.goBack();
  await expectOpen(namespace, "Webhooks");
  browser.expectNoErrors();
});

test("the menu follows the window's width, and closes on a click beside it", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const toggle = (expanded: boolean) => page.getByRole("button", { name: "Navigation", expanded });
  const entry = (name: string) =>
    page.getByRole("navigation", { name: "Main" }).getByRole("link", { name });
  await browser.go("/");
  await page.setViewportSize({ width: 1199, height: 800 });
  await toggle(false).click();
  await entry("Inbox").click();
  await page.getByRole("heading", { level: 1, name: "Inbox" }).waitFor();
  await toggle(false).click();
  await page.mouse.click(1000, 700);
  await toggle(false).waitFor();

  await page.setViewportSize({ width: 1200, height: 800 });
  await entry("Search").click();
  await page.getByRole("heading", { level: 1, name: "Search" }).waitFor();
  await toggle(true).waitFor();
  browser.expectNoErrors();
});

test("the namespace picker marks frozen and review-required namespaces", async () => {
  const freezeFrom = (from: string) => [{ from, until: "2100-01-01T00:00:00Z", reason: "sale" }];
  await env.muster.call("PUT", "namespaces/prod", {
    approvals: 1,
    freezes: freezeFrom("2020-01-01T00:00:00Z"),
  });
  await env.muster.call("PUT", "namespaces/later", {
    freezes: freezeFrom("2099-01-01T00:00:00Z"),
  });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/prod/services");
  const bar = page.getByRole("banner");
  await bar.getByText("Frozen").waitFor();
  await bar.getByRole("button", { name: "prod" }).click();
  const option = (name: string) => page.getByRole("option", { name }).innerText();
  expect(await option("prod")).toMatch(/frozen/i);
  expect(await option("prod")).toMatch(/review required/i);
  expect(await option("later")).not.toMatch(/frozen|review/i);
  browser.expectNoErrors();
});

test("the first load is small", async () => {
  const { page } = await env.openWindow();
  const sizes: Promise<readonly [string, number]>[] = [];
  page.on("response", (response) => {
    if (!/\/api\/|\/q\//.test(response.url())) {
      sizes.push(response.body().then((body) => [response.url(), gzipSync(body).length] as const));
    }
  });
  await page.goto(env.url);
  await page.getByRole("heading", { level: 1 }).waitFor();
  await page.getByText("Live", { exact: true }).waitFor();
  const loaded = await Promise.all(sizes);
  const sum = loaded.reduce((before, [, size]) => before + size, 0);
  expect(sum, JSON.stringify(loaded, null, 1)).toBeLessThan(FIRST_LOAD_BYTES_MAX);
});

test("the command palette navigates, and the theme survives a reload", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  await env.muster.call("PUT", "namespaces/shop/configs/checkout/limits.json", "{}", {
    "Content-Type": "application/json",
  });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs");
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("limits");
  await page.getByRole("option", { name: /checkout\/limits.json/ }).waitFor();
  await browser.checkAccessibility("palette");
  await page.keyboard.press("Enter");
  await page.waitForURL(/configs\/checkout\/limits.json/);

  await env.muster.call("PUT", "namespaces/shop/services/payment/instances/p1", {
    address: "10.0.0.1",
    port: 80,
  });
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("paym");
  await page.getByRole("option", { name: /payment/ }).waitFor();
  await page.goBack();
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.getByRole("button", { name: "Dark theme" }).click();
  await page.reload();
  await page.getByRole("button", { name: "Light theme" }).waitFor();
  browser.expectNoErrors();
});

test("Enter in the command palette opens a result of the current text", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  for (const name of ["early.txt", "late.txt"])
    await env.muster.call("PUT", `namespaces/shop/configs/${name}`, "a");
  const browser = await env.openWindow();
  const { page } = browser;
  let release: () => void = () => undefined;
  const released = new Promise<void>((done) => (release = done));
  await page.route(/search=late/, (route) => released.then(() => route.continue()));
  await browser.go("/ns/shop/configs");
  await page.keyboard.press("Control+k");
  const search = page.getByRole("combobox", { name: "Search" });
  await search.fill("early");
  await page.getByRole("option", { name: /early.txt/ }).waitFor();
  await search.fill("late.txt");
  await page.keyboard.press("Enter");
  await page.getByText("Searching…").waitFor();
  release();
  await page.waitForURL(/configs\/late.txt/);
  browser.expectNoErrors();
});

test("only the command palette fails if it is first opened without a connection", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  await env.muster.call("PUT", "namespaces/shop/services/till", { description: "Tills" });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/till?tab=settings");
  await page.getByLabel("Owner").fill("team-till");
  await page.context().setOffline(true);
  await page.getByRole("button", { name: "Go to" }).click();
  await page.getByText("Could not load this part of the dashboard").waitFor();
  expect(await page.getByLabel("Owner").inputValue()).toBe("team-till");
});

test("the search by name finds deleted items under Deleted", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  for (const name of ["Banner.txt", "footer.txt"]) {
    await env.muster.call("PUT", `namespaces/shop/configs/${name}`, "a");
    await env.muster.call("DELETE", `namespaces/shop/configs/${name}`);
  }
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/configs?search=bann");
  await page.getByRole("button", { name: "Deleted", exact: true }).click();
  await page.getByRole("row", { name: /Banner.txt/ }).waitFor();
  expect(await page.getByRole("row", { name: /footer.txt/ }).count()).toBe(0);
  await page.getByPlaceholder("Search by name").fill("foot");
  await page.getByRole("row", { name: /footer.txt/ }).waitFor();
  browser.expectNoErrors();
});

test("an unknown namespace shows a not-found page until it is created", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/sohp/services");
  await page.getByText("Namespace not found").waitFor();
  await browser.checkAccessibility("no-namespace");
  expect(await page.getByRole("link", { name: "Configs" }).count()).toBe(0);
  // Creating the namespace updates the page.
  await env.muster.call("PUT", "namespaces/sohp");
  await page.getByText("No services registered").waitFor();
  browser.expectNoErrors();
});

test("the page shows that it is not live while the server is down", async () => {
  // The top bar is at its fullest, with the longest names and every label.
  const namespace = "n".repeat(63);
  const freezes = [{ from: "2020-01-01T00:00:00Z", until: "2100-01-01T00:00:00Z", reason: "sale" }];
  await env.muster.call("PUT", `namespaces/${namespace}`, { approvals: 1, freezes });
  const browser = await env.openWindow();
  const { page } = browser;
  await page.addInitScript(() => localStorage.setItem("muster.author", "W".repeat(64)));
  await browser.go(`/ns/${namespace}/services`);
  await page.getByRole("banner").getByText("Frozen").waitFor();
  await browser.go("/cluster");
  await page.getByText("Live", { exact: true }).waitFor();
  await env.muster.node(0).kill();
  await page.getByText(/Not live since/).waitFor();
  await browser.checkAccessibility("not-live");
  // Each control fits at once, as it must when a phone is turned.
  const controls = page.getByRole("banner").locator("button, [role=status]");
  for (const width of [NARROW.width, 320, 768, 769, 1200]) {
    await page.setViewportSize({ ...NARROW, width });
    const ends = await controls.evaluateAll((all) =>
      all.map((each) => each.getBoundingClientRect().right),
    );
    expect.soft(Math.max(...ends), `at ${width} pixels`).toBeLessThanOrEqual(width);
  }
  await page.setViewportSize(WIDE);
  // A page whose code was not loaded yet appears once the server is back.
  await page.getByRole("link", { name: "Sessions" }).click();
  env.muster.node(0).start();
  await env.muster.node(0).ready();
  await page.getByText("Live", { exact: true }).waitFor();
  await page.getByRole("heading", { level: 1, name: "Sessions" }).waitFor();
});
