import { expect, test } from "vitest";
import { NARROW } from "./browser";
import { freePort } from "./muster";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(3);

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

test("the page is not live while its node has no quorum", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/sessions");
  await page.getByText("Live", { exact: true }).waitFor();
  const others = [env.muster.node(1), env.muster.node(2)];
  await Promise.all(others.map((node) => node.kill()));
  await page.getByText(/Not live since/).waitFor();
  for (const node of others) node.start();
  await page.getByText("Live", { exact: true }).waitFor();
  browser.expectNoErrors();
});
