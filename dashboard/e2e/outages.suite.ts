import { expect, test } from "vitest";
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
