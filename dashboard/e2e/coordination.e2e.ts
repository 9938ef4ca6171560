import { beforeAll, expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();

interface Session {
  readonly id: string;
  readonly as: Record<string, string>;
}

async function session(owner: string): Promise<Session> {
  const opened = await env.muster.call("POST", "sessions", { owner, ttlSeconds: 3_600 });
  return { id: String(opened.id), as: { "Muster-Session-Secret": String(opened.secret) } };
}

const put = (path: string, body: unknown, { as }: Session) =>
  env.muster.call("PUT", `namespaces/shop/${path}`, body, as);

let billing7: Session;
let billing8: Session;
let reports: Session;

beforeAll(async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/shop");
  billing7 = await session("billing on host 7");
  billing8 = await session("billing on host 8");
  reports = await session("reports");
  await put(`locks/orders/claims/${billing7.id}`, { note: "nightly run" }, billing7);
  await put(`locks/orders/claims/${billing8.id}?stay=true`, { note: "nightly run" }, billing8);
  await put(`locks/orders,stock/claims/${reports.id}?stay=true`, { mode: "read" }, reports);
  const leader = { address: "10.0.0.7:8080", data: { zone: "a", shards: [1, 2] } };
  await put(`elections/scheduler/candidates/${billing7.id}?stay=true`, leader, billing7);
  const next = { address: "10.0.0.8:8080" };
  await put(`elections/scheduler/candidates/${billing8.id}?stay=true`, next, billing8);
  await muster.call("PUT", "namespaces/shop/semaphores/pool", { permits: 3 });
  await put(`semaphores/pool/claims/${billing7.id}`, { permits: 2 }, billing7);
  await put(`semaphores/pool/claims/${reports.id}?stay=true`, { permits: 2 }, reports);
  for (const to of ["ann", "ben", "cleo"]) {
    await muster.call("POST", "namespaces/shop/queues/mails/items", { to });
  }
  await put(`queues/mails/consumers/${billing7.id}`, undefined, billing7);
  for (const [id, member] of [billing7, billing8].entries()) {
    const data = { address: `10.0.0.${7 + id}:9000`, shards: [id] };
    await put(`groups/workers/members/w${id}`, { session: member.id, data }, member);
  }
  await put(`double-barriers/load-test/members/${reports.id}`, { members: 2 }, reports);
});

test("force-releasing a lock passes it to the next waiter", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination");
  await page.getByRole("link", { name: "orders", exact: true }).waitFor();
  await browser.checkAccessibility("coordination");
  await page.getByRole("link", { name: "orders", exact: true }).click();
  const holders = page.getByRole("grid", { name: "Holders" });
  await holders.getByText("billing on host 7").waitFor();
  await browser.checkAccessibility("coordination-lock");

  await holders.getByRole("button", { name: "Force release" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Your name").fill("anna");
  await dialog.getByLabel("Reason").fill("it hangs");
  await dialog.getByLabel("Type orders to confirm").fill("orders");
  await browser.checkAccessibility("coordination-force");
  await dialog.getByRole("button", { name: "Force release" }).click();

  await holders.getByText("billing on host 8").waitFor();
  await page.getByRole("grid", { name: "Forced releases" }).getByText("it hangs").waitFor();
  const { records } = await env.muster.call("GET", "audit/acts");
  expect(records).toMatchObject([
    { author: "anna", message: "it hangs", facts: { session: billing7.id } },
  ]);
  browser.expectNoErrors();
});

test("a waiter that gets the lock while its removal is being confirmed keeps the lock", async () => {
  await put(`locks/index/claims/${billing7.id}`, {}, billing7);
  await put(`locks/index/claims/${billing8.id}?stay=true`, {}, billing8);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination/locks/index");
  await page.getByRole("button", { name: "Remove" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Type index to confirm").fill("index");
  const lock = "namespaces/shop/locks/index";
  await env.muster.call("DELETE", `${lock}/claims/${billing7.id}`, undefined, billing7.as);
  await dialog.getByRole("button", { name: "Remove" }).click();

  await dialog.getByText("no longer waits").waitFor();
  expect(await env.muster.call("GET", lock)).toMatchObject({ holders: [{ session: billing8.id }] });
  await env.muster.call("DELETE", `${lock}/claims/${billing8.id}`, undefined, billing8.as);
});

test("shows elections and semaphores, and saves their settings", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination/elections/scheduler");
  await page.getByText("Leader: billing on host 7").waitFor();
  await page.getByText("10.0.0.8:8080").waitFor();
  await browser.checkAccessibility("coordination-election");

  await page.getByRole("button", { name: "Settings", exact: true }).click();
  await page.getByLabel("Lock delay (seconds)").fill("15");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("lock delay 15 s").waitFor();
  const election = await env.muster.call("GET", "namespaces/shop/elections/scheduler");
  expect(election.lockDelaySeconds).toBe(15);

  await browser.go("/ns/shop/coordination/semaphores/pool");
  await page.getByText("1 of 3 permits free").waitFor();
  await browser.checkAccessibility("coordination-semaphore");
  await page.getByRole("button", { name: "Settings", exact: true }).click();
  await page.getByLabel("Permits").fill("4");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("0 of 4 permits free").waitFor();

  await browser.go("/ns/shop/coordination/semaphores");
  await page.getByRole("button", { name: "New semaphore" }).click();
  await page.getByLabel("Name", { exact: true }).fill("pool");
  await page.getByText("This name is already in use.").waitFor();
  await page.getByLabel("Name", { exact: true }).fill("unused");
  await page.getByRole("button", { name: "Create" }).click();
  await page.getByText("1 of 1 permit free").waitFor();
  await page.getByRole("button", { name: "Delete" }).click();
  await page.getByLabel("Type unused to confirm").fill("unused");
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByRole("link", { name: "pool" }).waitFor();
  browser.expectNoErrors();
});

test("a counter keeps 64-bit precision and detects concurrent changes", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination/counters");
  await page.getByText("No counters in use").waitFor();
  await browser.checkAccessibility("coordination-empty");
  await page.getByRole("button", { name: "New counter" }).click();
  await page.getByLabel("Name", { exact: true }).fill("orders");
  await page.getByLabel("Value").fill("9007199254740993");
  await page.getByRole("button", { name: "Create" }).click();
  await page.getByText("9,007,199,254,740,993").waitFor();
  await page.getByLabel("Number").fill("-3");
  await page.getByRole("button", { name: "Add" }).click();
  await page.getByText("9,007,199,254,740,990").waitFor();
  await browser.checkAccessibility("coordination-counter");

  await page.getByRole("button", { name: "Delete" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Type orders to confirm").fill("orders");
  await env.muster.call("POST", "namespaces/shop/counters/orders", { add: 5 });
  await dialog.getByText("The value is now 9,007,199,254,740,995.").waitFor();
  expect(await dialog.getByRole("button", { name: "Delete" }).isDisabled()).toBe(true);
  await dialog.getByRole("button", { name: "Continue anyway" }).click();
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("Not set").waitFor();
  browser.expectNoErrors();
});

test("a barrier is raised and lifted", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination/barriers");
  await page.getByRole("button", { name: "New barrier" }).click();
  await page.getByLabel("Name", { exact: true }).fill("migration");
  await page.getByRole("button", { name: "Raise", exact: true }).click();
  await page.getByText("It was raised").waitFor();
  const barrier = () => env.muster.call("GET", "namespaces/shop/barriers/migration");
  expect((await barrier()).raised).toBe(true);
  await page.getByRole("button", { name: "Lift" }).click();
  await page.getByLabel("Type migration to confirm").fill("migration");
  await page.getByRole("dialog").getByRole("button", { name: "Lift" }).click();
  await page.getByText("Clients pass without waiting.").waitFor();
  expect((await barrier()).raised).toBe(false);
  browser.expectNoErrors();
});

test("shows queue consumers, group members and double barrier arrivals", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/coordination/queues/mails");
  await page.getByRole("link", { name: billing7.id }).waitFor();
  await browser.checkAccessibility("coordination-queue");
  await page.getByRole("link", { name: "View in tree" }).click();
  await page
    .getByRole("treeitem", { name: /^item-/ })
    .first()
    .click();
  await page.getByText('"to": "ann"').waitFor();

  await browser.go("/ns/shop/coordination/groups/workers");
  await page.getByText("10.0.0.8:9000").waitFor();
  await browser.checkAccessibility("coordination-group");
  await browser.go("/ns/shop/coordination/double-barriers/load-test");
  await page.getByText("1 of 2 arrived").waitFor();
  await browser.checkAccessibility("coordination-double-barrier");
  browser.expectNoErrors();
});

test("sessions are filtered by owner and link to their resources", async () => {
  await Promise.all(Array.from({ length: 40 }, (_, index) => session(`worker ${index}`)));
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/sessions");
  await page.getByText("43 sessions").waitFor();
  await browser.checkAccessibility("sessions");
  await page.keyboard.press("/");
  await page.keyboard.type("reports");
  await page.getByText("1 of 43 sessions").waitFor();
  await page.getByRole("link", { name: reports.id }).click();
  await page.getByRole("heading", { name: "reports" }).waitFor();
  await browser.checkAccessibility("session");
  await page.getByRole("link", { name: "semaphores / pool", exact: true }).click();
  await page.getByRole("heading", { name: "pool" }).waitFor();
  browser.expectNoErrors();
});
