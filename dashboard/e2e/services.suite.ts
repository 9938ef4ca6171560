import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { confirmDialog } from "./editing";
import { TestEnvironment } from "./environment";

// Lets the server's health checks reach this file's loopback backend.
process.env.MUSTER_CHECKS_ALLOW = "127.0.0.1/32";
const env = TestEnvironment.shared();

/** One hour, so that leases expire only where a test wants them to. */
const LONG_TTL_SECONDS = 3600;

interface Entry {
  readonly service: string;
  readonly id: string;
  readonly instance: Record<string, unknown>;
}

async function register(namespace: string, entries: readonly Entry[]): Promise<void> {
  const path = `namespaces/${namespace}/instances`;
  const response = await env.muster.call("POST", path, { register: entries });
  expect(response.failed, JSON.stringify(response).slice(0, 1000)).toBe(0);
}

function instance(service: string, number: number, overrides: Record<string, unknown> = {}): Entry {
  return {
    service,
    id: `${service}-${number}`,
    instance: {
      address: `10.0.${service.length}.${number}`,
      port: 8080,
      ttlSeconds: LONG_TTL_SECONDS,
      zone: `eu-1${"abc"[number % 3] ?? "a"}`,
      region: "eu",
      version: number % 2 === 0 ? "2.1" : "2.0",
      tags: ["http", ...(number % 2 === 0 ? ["canary"] : [])],
      ...overrides,
    },
  };
}

function instances(service: string, count: number): Entry[] {
  return Array.from({ length: count }, (_, index) => instance(service, index + 1));
}

let backend: Server;
let backendPort = 0;
let isUnhealthy = false;

beforeAll(async () => {
  backend = createServer((_, response) =>
    response.writeHead(isUnhealthy ? 503 : 200).end(isUnhealthy ? "db is gone" : "fine"),
  );
  await new Promise<void>((done) => backend.listen(0, "127.0.0.1", done));
  backendPort = (backend.address() as AddressInfo).port;
  await env.muster.call("PUT", "namespaces/shop");
  await register("shop", [
    ...instances("cart", 3),
    ...instances("checkout", 12),
    ...instances("payment", 4),
    // These instances never send a heartbeat.
    ...[1, 2, 3].map((number) => instance("search", number, { ttlSeconds: 2, zone: "us-1" })),
    ...[1, 2].map((number) => instance("images", number, { ttlSeconds: 2, zone: "us-1" })),
  ]);
  await env.muster.call("PUT", "namespaces/shop/services/cart", {
    owner: "team-cart",
    description: "what is in the basket",
  });
});

afterAll(() => void backend.close());

test("the page updates as instances register and their leases expire", async () => {
  await env.muster.call("PUT", "namespaces/market");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/market/services");
  await page.getByText("No services registered").waitFor();
  await browser.checkAccessibility("services-empty");

  await register("market", [
    instance("cart", 1),
    instance("cart", 2),
    instance("cart", 3, { ttlSeconds: 4, graceSeconds: LONG_TTL_SECONDS }),
    instance("payment", 1),
  ]);
  await page.getByRole("row", { name: /cart 3\/3/ }).waitFor();
  await page.getByRole("row", { name: /cart impaired 2\/3/ }).waitFor();
  await page.getByText("Unhealthy only").click();
  await expect.poll(() => page.getByRole("row", { name: /payment/ }).count()).toBe(0);

  await page.getByRole("link", { name: "cart" }).click();
  await page.getByRole("row", { name: /cart-3 critical .*\b4 s/ }).waitFor();
  await env.muster.call("PUT", "namespaces/market/services/cart/instances/cart-3/lease");
  await page.getByRole("row", { name: /cart-3 passing/ }).waitFor();
  browser.expectNoErrors();
});

test("a service that loses most of its instances is marked as protected", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services");
  await page.getByRole("row", { name: /search .*protected/ }).waitFor();
  await page.getByRole("row", { name: /cart .*team-cart/ }).waitFor();
  await browser.checkMainView("services");
  await page.keyboard.press("/");
  await page.keyboard.type("sear");
  await page.getByText("1 of 5 services").waitFor();
  expect(page.url()).toContain("search=sear");

  await page.getByRole("link", { name: "search", exact: true }).click();
  await page.getByText("3 of 3 instances stopped sending heartbeats").waitFor();
  await browser.checkAccessibility("service-protected");
  browser.expectNoErrors();
});

test("a zone without heartbeats is protected until an operator ends the protection", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services?tab=zones");
  await page.getByRole("row", { name: /us-1 5 0 .*5 kept.*protected/ }).waitFor();
  await browser.checkAccessibility("services-zones");
  await page.getByRole("button", { name: "End protection of us-1" }).click();
  await page.getByLabel("Type us-1 to confirm").fill("us-1");
  await page.getByRole("button", { name: "End protection", exact: true }).click();
  await page.getByRole("row", { name: /us-1 5 .*inactive/ }).waitFor();
  browser.expectNoErrors();
});

test("host maintenance is started with a reason and ended", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await register("shop", [instance("billing", 1)]);
  await browser.go("/ns/shop/services?tab=hosts");
  await page.getByRole("button", { name: "Start maintenance" }).click();
  await page.getByLabel("Address").fill("10.0.7.1");
  await page.getByLabel("Reason").fill("new disk, until 14:00");
  const stopped = page.getByRole("list", { name: "Stopped services" }).getByRole("listitem");
  await expect
    .poll(() => stopped.filter({ hasText: "shop/" }).allTextContents())
    .toEqual([expect.stringContaining("shop/billing")]);
  await browser.checkMainView("services-maintenance");
  await page.getByRole("button", { name: "Start", exact: true }).click();
  await page.getByRole("row", { name: /10\.0\.7\.1 new disk/ }).waitFor();
  await browser.checkAccessibility("services-hosts");
  await browser.go("/ns/shop/services");
  await page.getByRole("row", { name: /billing .* 1 in maintenance/ }).waitFor();
  await browser.go("/ns/shop/services?tab=hosts");
  const stored = await env.muster.call(
    "GET",
    "namespaces/shop/services/payment/instances/payment-1",
  );
  expect(stored.maintenance).toBe("new disk, until 14:00");

  await page.getByRole("button", { name: "End maintenance of 10.0.7.1" }).click();
  await page.getByText("No hosts in maintenance").waitFor();
  await env.muster.call("DELETE", "namespaces/shop/services/billing/instances/billing-1");
  browser.expectNoErrors();
});

test("an unhealthy instance shows the reason", async () => {
  await register("shop", [
    instance("checkout", 13, {
      address: "127.0.0.1",
      port: backendPort,
      metadata: { build: "4711", host: "rack-7" },
      ports: [{ name: "grpc", port: 9090, protocol: "grpc" }],
      checks: [
        { id: "web", type: "http", path: "/health", intervalSeconds: 4, unhealthyThreshold: 1 },
      ],
    }),
  ]);
  await env.muster.call("PUT", "namespaces/shop/services/checkout/instances/checkout-2/lease", {
    status: "warn",
    output: "queue is 80 % full",
  });
  await env.muster.call("PUT", "namespaces/shop/services/checkout/instances/checkout-5/drain");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/checkout");
  const checked = page.getByRole("row", { name: "checkout-13" });
  await expect.poll(() => checked.textContent(), { timeout: 20_000 }).toContain("passing");
  isUnhealthy = true;
  await expect.poll(() => checked.textContent(), { timeout: 20_000 }).toContain("db is gone");
  await page.getByRole("row", { name: /checkout-2 warning .*queue is 80 % full/ }).waitFor();
  await browser.checkAccessibility("service");
  browser.expectNoErrors();
});

test("instances are filtered by selector and opened in the side panel", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/checkout");
  await page.getByLabel("Selector").fill("version=2.1, tag.canary");
  await page.getByLabel("Selector").press("Enter");
  await page.getByText("6 instances").waitFor();
  await page.getByLabel("Selector").fill("version in (");
  await page.getByLabel("Selector").press("Enter");
  await page.getByText("invalid-parameter").waitFor();
  await page.getByRole("button", { name: "Clear" }).click();

  await page.getByRole("button", { name: "critical 1" }).click();
  await page.getByRole("link", { name: "checkout-13" }).click();
  await page.getByRole("heading", { name: "Health history" }).waitFor();
  await page.getByRole("button", { name: "all", exact: true }).click();
  await browser.checkMainView("service-instance");
  browser.expectNoErrors();
});

test("traffic is shifted between two versions in one step", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/payment?tab=weights");
  await page.getByRole("button", { name: "Split by version" }).click();
  const slider = page.getByLabel("Traffic percentage for version=2.0");
  await slider.fill("90");
  await page.getByText("90%").first().waitFor();
  await browser.checkAccessibility("service-weights");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("Weights saved").waitFor();
  const settings = await env.muster.call("GET", "namespaces/shop/services/payment");
  expect(settings.weights).toEqual([
    { where: "version=2.0", weight: 9 },
    { where: "version=2.1", weight: 1 },
  ]);

  await slider.fill("50");
  await env.muster.call("PUT", "namespaces/shop/services/payment/weights", { weights: [] });
  await page.getByText("Someone else changed these settings").waitFor();
  await page.getByRole("button", { name: "Load latest" }).click();
  await page.getByText("No weight overrides").waitFor();
  browser.expectNoErrors();
});

test("saving settings preserves weights, and a reset detects concurrent changes", async () => {
  await env.muster.call("PUT", "namespaces/shop/services/payment/weights", {
    weights: [{ where: "version=2.1", weight: 5 }],
  });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/payment?tab=settings");
  await page.getByLabel("Owner").fill("team-pay");
  await page.getByLabel("Metadata").fill("tier=1\nurl=https://wiki/?a=b");
  await browser.checkAccessibility("service-settings");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("team-pay", { exact: true }).waitFor();
  const settings = await env.muster.call("GET", "namespaces/shop/services/payment");
  expect(settings).toMatchObject({
    owner: "team-pay",
    metadata: { tier: "1", url: "https://wiki/?a=b" },
    protectionThreshold: 0.5,
    weights: [{ where: "version=2.1", weight: 5 }],
  });

  await page.getByRole("button", { name: "Reset to defaults" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Type payment to confirm").fill("payment");
  await env.muster.call("PUT", "namespaces/shop/services/payment", { owner: "team-ops" });
  await dialog.getByText("Owner: team-ops").waitFor();
  expect(await dialog.getByRole("button", { name: "Reset" }).isDisabled()).toBe(true);
  await dialog.getByRole("button", { name: "Continue anyway" }).click();
  await dialog.getByRole("button", { name: "Reset" }).click();
  await dialog.waitFor({ state: "detached" });
  expect(await env.muster.call("GET", "namespaces/shop/services/payment")).toMatchObject({
    owner: "",
  });
  browser.expectNoErrors();
});

test("a drain completes when the last subscriber confirms it", async () => {
  const path = "namespaces/shop/services/cart/instances";
  const poll = (etag: string) =>
    fetch(`${env.muster.url}/api/v1/${path}?health=passing`, {
      headers: { "Muster-Client": "frontend-late", "If-None-Match": etag, Prefer: "wait=60" },
    });
  const first = await fetch(`${env.muster.url}/api/v1/${path}?health=passing`);
  const waiting = poll(first.headers.get("ETag") ?? "");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/cart?instance=cart-1");
  await page.getByRole("button", { name: "Drain" }).click();
  const update = await waiting;
  expect(await update.text()).not.toContain("cart-1");

  const progress = page.getByRole("group", { name: "Drain progress" });
  await progress.getByText("waiting for frontend-late").waitFor();
  await browser.checkAccessibility("service-drain");
  const next = poll(update.headers.get("ETag") ?? "");
  // For a minute after it starts, a node cannot rule out subscribers from before the restart.
  await page.getByText("Drained: safe to stop").waitFor({ timeout: 80_000 });

  await page.getByRole("button", { name: "Undo drain" }).click();
  expect(await (await next).text()).toContain("cart-1");
  await page.getByRole("button", { name: "Drain", exact: true }).waitFor();
  await page.getByRole("tab", { name: "Subscribers" }).click();
  await page.getByRole("row", { name: /frontend-late/ }).waitFor();
  await browser.checkAccessibility("service-subscribers");
  browser.expectNoErrors();
}, 120_000);

test("deregistering an instance requires typing its ID", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/cart?instance=cart-3");
  await page.getByRole("button", { name: "Deregister" }).click();
  await page.getByLabel("Type cart-3 to confirm").fill("cart-3");
  // An open dialog hides the page's links, so wait for it to close.
  await confirmDialog(page, "Deregister");
  await expect.poll(() => page.getByRole("link", { name: "cart-3" }).count()).toBe(0);
  await expect(
    env.muster.call("GET", "namespaces/shop/services/cart/instances/cart-3"),
  ).rejects.toThrow("unknown-instance");
  browser.expectNoErrors();
});

test("draining the last serving instance needs a confirmation, and is never called safe", async () => {
  await register("shop", [instance("mail", 1), instance("mail", 2, { weight: 0 })]);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/mail?instance=mail-1");
  await page.getByRole("button", { name: "Deregister" }).click();
  // A locator fails if it matches twice.
  await page.getByText("It is the only instance of mail").waitFor();
  await confirmDialog(page, "Cancel");
  await page.getByRole("button", { name: "Drain", exact: true }).click();
  await page.getByRole("dialog", { name: "Drain the last serving instance?" }).waitFor();
  const stored = await env.muster.call("GET", "namespaces/shop/services/mail/instances/mail-1");
  expect(stored.draining).toBeUndefined();
  await confirmDialog(page, "Drain anyway");
  const warning = page.getByText("No instance of mail is serving");
  await warning.waitFor();
  await page.getByText("Drained, but no other instance serves").waitFor({ timeout: 80_000 });
  await browser.checkAccessibility("service-drained");

  await register("shop", [instance("mail", 3)]);
  await page.getByText("Drained: safe to stop").waitFor();
  await warning.waitFor({ state: "detached" });
  browser.expectNoErrors();
});

test("a long name does not hide that its service is down, on a phone", async () => {
  const service = "a-service-whose-name-is-far-wider-than-the-screen-of-a-phone";
  await register("shop", [instance(service, 1, { weight: 0 })]);
  const browser = await env.openWindow();
  const { page } = browser;
  await page.setViewportSize({ width: 375, height: 700 });
  await browser.go("/ns/shop/services?search=wider&failing=true");
  const cell = page.getByRole("cell", { name: service });
  const label = await cell.getByText("down", { exact: true }).boundingBox();
  const room = await cell.boundingBox();
  expect(label && room && label.x + label.width <= room.x + room.width).toBe(true);
  await env.muster.call("DELETE", `namespaces/shop/services/${service}/instances/${service}-1`);
  browser.expectNoErrors();
});

test("an external database is registered, and its check is added, changed and removed", async () => {
  const path = "namespaces/shop/services/orders-db/instances/primary";
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  const fillIn = async () => {
    await page.getByRole("button", { name: "Register instance" }).click();
    const fields = {
      Service: "orders-db",
      "Instance ID": "primary",
      Address: "127.0.0.1",
      Port: String(backendPort),
    };
    for (const [name, value] of Object.entries(fields))
      await dialog.getByRole("textbox", { name, exact: true }).fill(value);
  };
  await browser.go("/ns/shop/services");
  await fillIn();
  await browser.checkAccessibility("service-register");
  await dialog.getByLabel("Health check").selectOption("None");
  await confirmDialog(page, "Register");
  await page.getByText("Nothing checks this instance").waitFor();
  await browser.checkAccessibility("service-unchecked");

  await fillIn();
  await dialog.getByRole("button", { name: "Register" }).click();
  await dialog.getByText("already-exists").waitFor();
  await confirmDialog(page, "Cancel");

  // Saving a check keeps what was registered meanwhile, and does not store a rule's weight.
  await page.getByRole("button", { name: "Add check" }).click();
  const others = { address: "127.0.0.1", port: backendPort, weight: 3, metadata: { tier: "1" } };
  await env.muster.call("PUT", path, { ...others, ephemeral: false });
  await env.muster.call("PUT", "namespaces/shop/services/orders-db/weights", {
    weights: [{ where: "tier=1", weight: 7 }],
  });
  await confirmDialog(page, "Save");
  await page.getByRole("list", { name: "Checks" }).getByText("tcp").first().waitFor();
  expect(JSON.stringify((await env.muster.call("GET", path)).history)).not.toContain("critical");

  isUnhealthy = true;
  await page.getByRole("button", { name: "Edit check-1" }).click();
  await dialog.getByLabel("Health check").selectOption("http");
  await dialog.getByLabel("Path").fill("/up");
  await dialog.getByLabel("Interval").fill("1");
  await dialog.getByLabel("Timeout").fill("900");
  await confirmDialog(page, "Save");
  await page.getByRole("list", { name: "Checks" }).getByText("db is gone").waitFor();
  expect(await env.muster.call("GET", path)).toMatchObject({
    ...others,
    checks: [{ type: "http", path: "/up" }],
  });

  await page.getByRole("button", { name: "Edit check-1" }).click();
  await dialog.getByLabel("Health check").selectOption("None");
  await confirmDialog(page, "Save");
  await browser.go("/ns/shop/services/orders-db");
  await page.getByRole("row", { name: /primary passing .*nothing checks it/ }).waitFor();
  browser.expectNoErrors();
});

test("pods are told apart, and one is drained on a phone", async () => {
  const service = "payment-reconciliation";
  const pod = (number: number) => `${service}-7d9f8c6b54-x2k4${number}`;
  const numbers = [1, 2, 3, 4, 5, 6];
  await register(
    "shop",
    numbers.map((number) => ({ ...instance(service, number), id: pod(number) })),
  );
  const path = `namespaces/shop/services/${service}/instances/${pod(1)}`;
  await env.muster.call("PUT", `${path}/lease`, { status: "fail", output: "db is gone" });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go(`/ns/shop/services/${service}`);
  const link = page.getByRole("link", { name: pod(1) });
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    const measure = (element: Element) => {
      const text = document.createRange();
      text.selectNodeContents(element);
      const table = element.closest(".muster-viewport") ?? element;
      const lineHeight = parseFloat(getComputedStyle(element).lineHeight);
      const hidden = text.getBoundingClientRect().height - element.clientHeight;
      return {
        isClipped: hidden > lineHeight / 2,
        overflow: table.scrollWidth - table.clientWidth,
      };
    };
    await expect.poll(() => link.evaluate(measure)).toEqual({ isClipped: false, overflow: 0 });
  }

  await link.click();
  const drain = page.getByRole("button", { name: "Drain", exact: true });
  const failure = page.locator(".muster-notices .pf-m-danger");
  await page.route("**/drain*", (route) =>
    route.request().method() === "PUT" ? route.abort() : route.fallback(),
  );
  await drain.click();
  await failure.waitFor();
  await page.unroute("**/drain*");
  await drain.click();
  await page.getByText(`Draining ${pod(1)}`).waitFor();
  expect(await failure.count()).toBe(0);
  expect((await env.muster.call("GET", path)).draining).toBe(true);
  await page.getByRole("button", { name: "Undo drain" }).click();
  await page.getByText("is undone, but it gets no traffic: it is critical").waitFor();

  await browser.go(`/ns/shop/services/${service}?tab=history`);
  await page.getByRole("button", { name: "and 2 more" }).click();
  for (const number of numbers)
    await page
      .getByRole("button", { name: pod(number) })
      .first()
      .waitFor();
  browser.expectNoErrors();
});
