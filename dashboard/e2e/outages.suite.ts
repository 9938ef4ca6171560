import { expect, test } from "vitest";
import { NARROW } from "./browser";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const services = "namespaces/shop/services";

test("most of a service fails, and the last instance of another one crashes", async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/shop");
  await muster.call("PUT", `${services}/mailer`, { owner: "team-mail" });
  const payment = (number: number) => `${services}/payment/instances/payment-${number}`;
  for (let number = 1; number <= 12; number++)
    await muster.call("PUT", payment(number), {
      address: `10.0.1.${number}`,
      port: 8080,
      ttlSeconds: 600,
    });
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/shop/services/payment?tab=history");
  const events = page.getByRole("list", { name: "Events" }).getByRole("listitem");
  await events
    .getByText(/Registered/)
    .first()
    .waitFor();

  for (let number = 1; number <= 11; number++)
    await muster.call("PUT", `${payment(number)}/lease`, { status: "fail", output: "no database" });
  const mailer = { address: "10.0.2.1", port: 25, ttlSeconds: 2, graceSeconds: 1 };
  await muster.call("PUT", `${services}/mailer/instances/mailer-1`, mailer);
  await events
    .getByText(/no database/)
    .first()
    .waitFor();

  await browser.go("/");
  const now = page.getByRole("list", { name: "Needs attention now" });
  await now.getByText("shop/mailer has no instance left. It has been down since").waitFor();
  // A service is degraded after 20 seconds.
  await now.getByText("Only 1 of 12 expected instances").waitFor({ timeout: 45_000 });
  await browser.checkAccessibility("overview-outages");
  await now.getByRole("link", { name: "Service payment" }).first().click();
  await page.getByRole("link", { name: "Show the history" }).click();
  await events.first().waitFor();
  await browser.checkMainView("service-degraded");

  await browser.go("/");
  await now.getByRole("link", { name: "mailer", exact: true }).click();
  await expect.poll(() => events.first().innerText()).toMatch(/mailer-1\s+Removed: .*expired/);
  await browser.checkAccessibility("service-lost");
  await page.getByRole("button", { name: "Dismiss the crashed instances" }).click();
  await page.getByText("Its last instance was lost").waitFor({ state: "hidden" });

  for (let number = 1; number <= 11; number++)
    await muster.call("PUT", `${payment(number)}/lease`, { status: "pass" });
  await browser.go("/");
  await page.getByRole("heading", { name: "Nothing needs attention" }).waitFor({ timeout: 45_000 });
  browser.expectNoErrors();
});

test("a phone shows an incident's cause first, and leads to its undo", async () => {
  const { muster } = env;
  const store = "namespaces/store";
  const register = (service: string, address: string, ttlSeconds = 600) =>
    muster.call("PUT", `${store}/services/${service}/instances/${service}-1`, {
      address,
      port: 80,
      ttlSeconds,
      graceSeconds: 1,
    });
  await muster.call("PUT", store);
  await register("orders", "10.0.3.1");
  await register("payments", "10.0.3.2");
  await register("stock", "10.0.3.3");
  for (const service of ["payments", "stock", "mail"])
    await muster.call("GET", `${store}/services/${service}/instances`);
  const browser = await env.openWindow();
  const { page } = browser;
  await page.setViewportSize(NARROW);
  await browser.go("/");
  const rows = page.getByRole("list", { name: "Needs attention now" }).getByRole("listitem");
  const expectRow = (index: number, text: RegExp) =>
    expect.poll(() => rows.nth(index).innerText(), { timeout: 30_000 }).toMatch(text);

  // Each outage is older than the next, and so comes before it.
  await muster.call("PUT", `${store}/services/payments/weights`, {
    weights: [{ where: "", weight: 0 }],
  });
  await muster.call("PUT", `${store}/configs/orders.yaml?author=ann`, "pool: 0");
  await muster.call("PUT", `${store}/services/orders/instances/orders-1/lease`, {
    status: "fail",
    output: "database connection refused",
  });
  await muster.call("PUT", "hosts/10.0.3.3/maintenance", { reason: "new disk" });
  await register("mail", "10.0.3.4", 2);
  await expectRow(0, /payments: Weights changed .*, by .*(now|ago)\. Undo/);
  await expectRow(1, /connection refused[^]*A change to orders\.yaml, by .*ann.*\. Undo/);
  await expectRow(2, /stock-1: .*in maintenance \(new disk\), by .*\. Undo/);
  // The cause is the removal if that is recorded together with the silence.
  await expectRow(3, /mail has no instance left.*down since .*: (no heartbeats|.* expired)/);
  await browser.checkAccessibility("overview-causes");

  await page.setViewportSize(NARROW);
  await rows.first().getByRole("link", { name: "Undo in the timeline" }).click();
  await page.getByText("Weights changed").waitFor();
  await browser.go("/ns/store/services/orders");
  await page.locator('[data-reason="database connection refused"]').waitFor();
  await browser.checkAccessibility("service-reason");
  await muster.call("DELETE", "hosts/10.0.3.3/maintenance");
  browser.expectNoErrors();
});
