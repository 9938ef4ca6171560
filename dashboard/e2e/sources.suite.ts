import { expect, test } from "vitest";
import { allowHarm } from "./editing";
import { TestEnvironment } from "./environment";
import { startGitServer } from "./pipeline/programs";

const env = TestEnvironment.shared();

test("a repository is connected, shows its errors and drift, and is disconnected", async () => {
  const git = await startGitServer();
  await git.push("cart.yaml", "size: 1\n", "Add the cart");
  await env.muster.call("PUT", "namespaces/shop");
  await env.muster.call("PUT", "namespaces/shop/configs/old.yaml", "a: 1\n");
  const browser = await env.openWindow();
  const { page } = browser;
  const dialog = page.getByRole("dialog");
  const click = (name: string) => page.getByRole("button", { name, exact: true }).last().click();

  await browser.go("/ns/shop/configs");
  await page.getByRole("link", { name: "Git source" }).click();
  await click("Connect a repository");
  await dialog.getByLabel("Repository URL").fill("/srv/config.git");
  await click("Save and sync");
  await dialog.getByText("invalid-field").waitFor();
  await dialog.getByLabel("Repository URL").fill(git.url);
  await dialog.getByLabel("Webhook secret").fill("hunter2");
  await dialog.getByLabel("Spring labels").fill("release/*");
  await click("Add a repository");
  const second = dialog.getByRole("group", { name: "Repository 2" });
  await second.getByLabel("Name").fill("base");
  await second.getByLabel("Repository URL").fill(git.url);
  await click("Preview the sync");
  await dialog.getByText("Would be deleted: old.yaml").waitFor();
  await allowHarm(page, "delete", "Save and sync");
  await browser.checkAccessibility("source-form");
  await click("Save and sync");
  await page.getByText("Add the cart").first().waitFor();
  await page.getByText("Repository @base").waitFor();

  await click("Edit");
  await click("Remove repository 2");
  await click("Save and sync");
  await allowHarm(page, "delete", "Save and sync");
  await click("Save and sync");
  await page.getByText("Repository @base").waitFor({ state: "detached" });
  await page.getByRole("status").filter({ hasText: "synced" }).waitFor();
  await page.getByText("No other branch or tag matches release/*").waitFor();
  expect(await page.getByLabel("Webhook URL").inputValue()).toMatch(/shop\/source\/webhook$/);

  await env.muster.call("PUT", "namespaces/shop/configs/cart.yaml", "size: 9\n");
  await git.push("cart.yaml", "size: [\n", "Break the cart");
  await click("Sync now");
  await page.getByText("Break the cart").waitFor();
  const drift = page.getByRole("list", { name: "Drifted items" });
  await drift.getByRole("link", { name: "cart.yaml" }).waitFor();
  await browser.checkAccessibility("source");

  await git.push("cart.yaml", "size: 1\n", "Revert");
  await click("Reapply commit");
  await click("Reapply");
  await drift.waitFor({ state: "detached" });
  await page.getByRole("status").filter({ hasText: "synced" }).waitFor();

  await browser.go("/ns/shop/configs/cart.yaml");
  await page.getByText(`cart.yaml on main of ${git.url}`).waitFor();
  await browser.checkAccessibility("item-from-git");
  await page.getByRole("link", { name: "View the source" }).click();

  await click("Disconnect");
  await dialog.getByRole("button", { name: "Disconnect" }).click();
  await page.getByRole("heading", { name: "No Git source" }).waitFor();
  browser.expectNoErrors();
});

test("a harmful commit waits until its harm is allowed, and a later one waits again", async () => {
  const git = await startGitServer();
  await git.pushFiles({ "cart.yaml": "size: 1\n", "pay.yaml": "fee: 1\n" }, "Add the files");
  const read = (item: string) => env.muster.call("GET", `namespaces/waiting/configs/${item}`);
  await env.muster.call("PUT", "namespaces/waiting");
  await env.muster.call("PUT", "namespaces/waiting/source", { url: git.url, ref: "main" });
  const browser = await env.openWindow();
  const { page } = browser;
  const harms = page.getByRole("region", { name: "Harms" });
  const allow = harms.getByRole("checkbox", { name: "Allow empty" });
  const syncCommit = harms.getByRole("button", { name: "Sync this commit" });
  await browser.go("/ns/waiting/source");
  await page.getByRole("status").filter({ hasText: "synced" }).waitFor();

  await git.push("cart.yaml", "", "Empty the cart");
  await page.getByRole("button", { name: "Sync now" }).click();
  await harms.getByText("Items: cart.yaml").waitFor();
  expect(await syncCommit.isDisabled()).toBe(true);
  await allow.check();
  await browser.checkAccessibility("source-harms");

  await git.push("pay.yaml", "", "Empty the payment");
  await page.getByRole("button", { name: "Sync now" }).click();
  await harms.getByText("Items: cart.yaml, pay.yaml").waitFor();
  expect(await allow.isChecked()).toBe(false);
  expect(await read("cart.yaml")).toBe("size: 1\n");
  await allow.check();
  await syncCommit.click();
  await harms.waitFor({ state: "detached" });
  expect(await read("pay.yaml")).toBe("");
  browser.expectNoErrors();
});
