import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();

test("creates, tests, fixes and deletes a webhook", async () => {
  const receiver = createServer((request, response) =>
    response.writeHead(request.url === "/in" ? 204 : 404).end(),
  ).listen(0, "127.0.0.1");
  onTestFinished(() => void receiver.close());
  await once(receiver, "listening");
  const { port } = receiver.address() as AddressInfo;
  await env.muster.call("PUT", "namespaces/store");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");

  await browser.go("/ns/store/webhooks");
  await page.getByRole("button", { name: "New webhook" }).click();
  await dialog.getByRole("textbox", { name: "Name" }).fill("ci");
  await dialog.getByRole("textbox", { name: "URL" }).fill(`http://127.0.0.2:${port}/`);
  await dialog.getByLabel("Rollouts that halt or are aborted").check();
  await dialog.getByRole("button", { name: "Create" }).click();
  await dialog.getByText("muster.outbound.allow").waitFor();
  await browser.checkAccessibility("webhook-form");
  await dialog.getByRole("textbox", { name: "URL" }).fill(`http://127.0.0.1:${port}/wrong`);
  await dialog.getByRole("button", { name: "Create" }).click();

  await page.getByRole("link", { name: "ci", exact: true }).click();
  await page.getByRole("button", { name: "Send test event" }).click();
  await page.getByText("HTTP 404").waitFor();
  await browser.checkAccessibility("webhook-deliveries");

  await browser.go("/ns/store/webhooks");
  await page.getByText("1 pending").waitFor();
  await browser.checkAccessibility("webhooks");
  await page.getByRole("button", { name: "Edit ci" }).click();
  await dialog.getByRole("textbox", { name: "URL" }).fill(`http://127.0.0.1:${port}/in`);
  await env.muster.call("POST", "namespaces/store/webhooks/ci/retry");
  await dialog.getByRole("button", { name: "Save" }).click();
  await dialog.getByRole("button", { name: "Keep my changes" }).click();
  await dialog.getByRole("button", { name: "Save" }).click();
  await page.getByText("no errors").waitFor();
  expect(await env.muster.call("GET", "namespaces/store/webhooks/ci")).toMatchObject({
    events: ["rollout.*"],
    pending: 0,
  });

  await page.getByRole("button", { name: "Delete ci" }).click();
  await dialog.getByLabel("Type ci to confirm").fill("ci");
  await dialog.getByRole("button", { name: "Delete" }).click();
  await page.getByText("No webhooks").waitFor();
});

test("retries at once, and sends a failed event again", async () => {
  const REJECTED_ATTEMPTS_MAX = 10;
  let status = 429;
  const ids: unknown[] = [];
  const receiver = createServer((request, response) => {
    ids.push(request.headers["webhook-id"]);
    response.writeHead(status, status === 429 ? { "Retry-After": "3600" } : {}).end();
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void receiver.close());
  await once(receiver, "listening");
  const { port } = receiver.address() as AddressInfo;
  const webhook = "namespaces/depot/webhooks/ci";
  await env.muster.call("PUT", "namespaces/depot");
  await env.muster.call("PUT", webhook, { url: `http://127.0.0.1:${port}/` });
  await env.muster.call("POST", `${webhook}/test`);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/ns/depot/webhooks/ci");

  await page.getByText("HTTP 429").waitFor();
  status = 400;
  await page.getByRole("button", { name: "Retry now" }).click();
  await page.getByText("HTTP 400").waitFor();

  // With the usual backoff, the remaining attempts would take minutes.
  while (ids.length < REJECTED_ATTEMPTS_MAX) {
    const attempts = ids.length;
    await env.muster.call("POST", `${webhook}/retry`);
    await expect.poll(() => ids.length).toBeGreaterThan(attempts);
  }
  const again = page.getByRole("button", { name: "Send again" });
  await again.waitFor();
  status = 204;
  // A later success does not hide the failed event.
  await env.muster.call("POST", `${webhook}/test`);
  await env.muster.call("POST", `${webhook}/retry`);
  await expect.poll(() => env.muster.call("GET", webhook)).toMatchObject({ pending: 0, failed: 1 });
  const [testEvent] = ids.splice(REJECTED_ATTEMPTS_MAX);
  expect(testEvent).not.toBe(ids[0]);
  await browser.go("/ns/depot/webhooks");
  await page.getByRole("row", { name: /1 failed.*400/ }).waitFor();
  expect(await page.getByText("no errors").count()).toBe(0);

  await browser.go("/ns/depot/webhooks/ci");
  await again.click();
  await page.getByText("HTTP 204").nth(1).waitFor();
  await page.getByText("no errors").waitFor();
  expect(ids).toEqual(Array.from({ length: REJECTED_ATTEMPTS_MAX + 1 }, () => ids[0]));
  browser.expectNoErrors();
});
