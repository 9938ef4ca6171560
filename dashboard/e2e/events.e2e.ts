import { expect, test } from "vitest";
import { NARROW } from "./browser";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();
const cart = "namespaces/shop/services/cart/instances";

async function publish(name: string, content: string, query = ""): Promise<void> {
  await env.muster.call("PUT", `namespaces/shop/configs/${name}?${query}`, content);
}

test("live events appear immediately and can be filtered and paused", async () => {
  await env.muster.call("PUT", "namespaces/shop");
  await publish("earlier.yaml", "a: 1", "author=bob");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events");
  await page.getByRole("row", { name: /earlier.yaml created by bob/ }).waitFor();

  await publish("checkout.yaml", "a: 1", "author=ann&message=for+the+sale");
  await page.getByRole("row", { name: /checkout.yaml created by ann: for the sale/ }).waitFor();
  const instance = { address: "10.0.0.1", port: 8080, graceSeconds: 600 };
  await env.muster.call("PUT", `${cart}/cart-1`, instance);
  await env.muster.call("PUT", `${cart}/cart-1/lease`, { status: "fail", output: "no disk" });
  await page.getByRole("row", { name: /cart\/cart-1 is critical: no disk/ }).waitFor();
  await browser.checkAccessibility("events");

  await page.getByRole("button", { name: "Pause" }).click();
  await publish("paused.yaml", "a: 1");
  await page.getByRole("button", { name: "Resume (1 new)" }).click();
  await page.getByRole("row", { name: /paused.yaml created/ }).waitFor();

  await page.getByRole("combobox", { name: "Category" }).selectOption("services");
  await expect.poll(() => page.getByRole("row", { name: /yaml/ }).count()).toBe(0);
  await page.getByRole("link", { name: "cart/cart-1" }).first().click();
  await page.waitForURL(/\/ns\/shop\/services\/cart$/);
  browser.expectNoErrors();
});

test("live events are numbered by revision, and configuration changes by release", async () => {
  await publish("undone.yaml", "a: 1");
  await publish("undone.yaml", "a: 2");
  await env.muster.call("POST", "namespaces/shop/history/undone.yaml?rollback=1");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events");
  const live = page.getByRole("table", { name: "Live events" });
  await live.getByRole("row", { name: /undone.yaml rolled back/ }).waitFor();
  expect(await live.innerText()).not.toMatch(/release/i);

  await page.getByRole("tab", { name: "Configuration changes" }).click();
  const releases = page.getByRole("grid", { name: "Configuration changes" });
  await releases.getByRole("row", { name: /undone.yaml rolled back to release 1 3/ }).waitFor();
  expect(await releases.innerText()).not.toMatch(/revision/i);
});

test("the page stays responsive during thousands of changes", async () => {
  await env.muster.call("PUT", "namespaces/many");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events?find=last");
  const waiting = Array.from({ length: 8 }, async (_, part) => {
    for (let index = 0; index < 6; index++) {
      await env.muster.call("POST", "namespaces/many/instances", {
        register: Array.from({ length: 100 }, (_, each) => ({
          service: `service-${part}`,
          id: `i-${index}-${each}`,
          instance: { address: "10.0.0.1", port: 8080 },
        })),
      });
    }
  });
  await Promise.all(waiting);
  await publish("last.yaml", "a: 1");
  await page.getByRole("row", { name: /last.yaml created/ }).waitFor();
  await page.getByLabel("Filter events").fill("");
  await page
    .getByRole("row", { name: /registered/ })
    .first()
    .waitFor();
  browser.expectNoErrors();
});

test("configuration changes are filtered by author and show their diffs", async () => {
  await publish("db.yaml", "url: db-1\npool: 5\n", "author=cy&message=first");
  await publish("db.yaml", "url: db-2\npool: 5\n", "author=dan&message=the+new+database");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events?tab=configs");
  await page.getByRole("row", { name: /db.yaml created/ }).waitFor();
  await page.getByRole("textbox", { name: "Author" }).fill("dan");
  await expect.poll(() => page.getByRole("row", { name: /db.yaml created/ }).count()).toBe(0);
  await page.getByRole("button", { name: "Diff: release 2 of db.yaml" }).click();
  await page.getByText("+url: db-2").waitFor();
  await page.getByRole("textbox", { name: "Author" }).fill("");
  await page.getByRole("row", { name: /db.yaml created/ }).waitFor();
  await browser.checkAccessibility("events-configs");
  browser.expectNoErrors();
});

test("admin actions list forced releases and access changes with author and reason", async () => {
  const session = await env.muster.call("POST", "sessions", { ttlSeconds: 60 });
  const claim = `namespaces/shop/locks/orders/claims/${String(session.id)}`;
  const secret = { "Muster-Session-Secret": String(session.secret) };
  await env.muster.call("PUT", claim, undefined, secret);
  await env.muster.call("DELETE", `${claim}?force=true&author=ann&message=its+holder+hangs`);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events");
  // Filters out the previous test's instances, whose leases all expire at about this time.
  await page.getByRole("combobox", { name: "Category" }).selectOption("cluster");
  await page.getByRole("status").getByText("Live", { exact: true }).waitFor();
  await env.muster.call("PUT", "access/users/gil", { roles: ["reader"] });
  await page.getByRole("link", { name: "Admin actions" }).first().click();
  await page.getByRole("row", { name: /shop\/locks\/orders .*ann its holder hangs/ }).waitFor();
  await page.getByRole("row", { name: /access\/users\/gil user.put/ }).waitFor();
  await browser.checkAccessibility("events-force");
  browser.expectNoErrors();
});

test("the audit log is listed, filtered and verified", async () => {
  await publish("audited.yaml", "a: 1", "author=eve&message=a+first+try");
  await env.muster.call("PUT", "namespaces/audited");
  await env.muster.call("PUT", "access/users/finn", { roles: ["reader"] });
  const guess = env.muster.call("POST", "access/session", { name: "finn", password: "guessed" });
  await expect(guess).rejects.toThrow("wrong-password");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events?tab=audit");
  await page
    .getByRole("row", {
      name: /anonymous, claiming to be eve config.put .*audited.yaml a first try done/,
    })
    .waitFor();
  await page.getByRole("row", { name: /finn sign-in access\/session refused/ }).waitFor();
  await page.getByRole("button", { name: "Verify integrity" }).click();
  await page.getByText("Audit log verified on n1").waitFor();
  await browser.checkAccessibility("events-audit");

  await page.getByRole("textbox", { name: "Resource" }).fill("namespaces/audited");
  await expect.poll(() => page.getByRole("row", { name: /config.put/ }).count()).toBe(0);
  await page.getByRole("row", { name: /namespace.put/ }).waitFor();
  await page.getByRole("combobox", { name: "Outcome" }).selectOption("refused");
  await page.getByRole("heading", { name: "No matching audit records" }).waitFor();
  await page.getByRole("combobox", { name: "Outcome" }).selectOption("");
  await page.getByRole("textbox", { name: "Resource" }).fill("");
  await page.getByRole("combobox", { name: "Authentication method" }).selectOption("Tokens");
  await page.getByRole("heading", { name: "No matching audit records" }).waitFor();
  await page.getByRole("combobox", { name: "Authentication method" }).selectOption("");
  await page.getByLabel("To", { exact: true }).fill("2020-01-01");
  await page.getByRole("heading", { name: "No matching audit records" }).waitFor();
  await page.getByLabel("To", { exact: true }).fill("");
  await page.getByRole("textbox", { name: "Resource" }).fill("Audited.yaml");
  await page.getByRole("link", { name: /audited.yaml/ }).click();
  await page.waitForURL(/\/ns\/shop\/configs\/audited.yaml$/);
  browser.expectNoErrors();
});

test("the audit log links to rollouts and change requests", async () => {
  await publish("asked.yaml", "a: 1");
  await env.muster.call("PUT", "namespaces/shop/rollouts/asked.yaml?percent=5", "a: 2");
  const changes = [{ item: "other.yaml", content: "a: 1" }];
  const { number } = await env.muster.call("POST", "namespaces/shop/change-requests", {
    changes,
  });
  const request = `namespaces/shop/change-requests/${String(number)}`;
  await env.muster.call("DELETE", request);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/events?tab=audit");
  await page.getByRole("link", { name: request }).first().click();
  await page.getByRole("heading", { name: `Change request ${String(number)}` }).waitFor();
  await page.goBack();
  await page.getByRole("link", { name: "namespaces/shop/configs/other.yaml" }).first().waitFor();
  await page.getByRole("link", { name: "namespaces/shop/rollouts/asked.yaml" }).click();
  await page.getByRole("heading", { name: "Test targeting" }).waitFor();
  browser.expectNoErrors();
});

test("a narrow screen scrolls the active tab into view", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.setViewportSize(NARROW);
  await browser.go("/events?tab=force");
  const box = await page.getByRole("tab", { name: "Admin actions" }).boundingBox();
  expect(box && box.x + box.width).toBeLessThan(NARROW.width);
  await browser.checkAccessibility("events-tabs");
});

test("warns about unresponsive nodes from every page of the audit log", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.route(/\/api\/v1\/audit\?/, (route) =>
    route.fulfill({
      json: route.request().url().includes("cursor")
        ? { records: [], silentNodes: ["n3"] }
        : { records: [], silentNodes: ["n2"], next: "older" },
    }),
  );
  await browser.go("/events?tab=audit");
  await page.getByRole("button", { name: "Load older" }).click();
  await page.getByText("Records are incomplete: n2, n3 did not respond").waitFor();
  expect(await page.getByText("No matching audit records").count()).toBe(0);
  browser.expectNoErrors();
});
