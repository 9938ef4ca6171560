import { expect, test } from "vitest";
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
  await browser.checkAccessibility("source-form");
  await click("Save and sync");
  await page.getByText("Add the cart").first().waitFor();
  await page.getByText("Repository @base").waitFor();

  await click("Edit");
  await click("Remove repository 2");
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
