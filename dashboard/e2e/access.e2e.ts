import { expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create();

test("creates, checks and deletes a role, a token and a user", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/access");
  await page.getByText("Authentication is not required on localhost").waitFor();
  await page.getByRole("heading", { name: "No tokens" }).waitFor();

  await page.getByRole("tab", { name: "Roles" }).click();
  await page.getByRole("button", { name: "New role" }).click();
  await page.getByRole("textbox", { name: "Name", exact: true }).fill("payment");
  await page
    .getByRole("textbox", { name: "Resource", exact: true })
    .fill("/namespaces/shop/services/payment");
  await page.getByRole("checkbox", { name: "register", exact: true }).check();
  await browser.checkAccessibility("access-role");
  await page.getByRole("button", { name: "Create" }).click();
  await page.getByRole("row", { name: /read, register on .*payment/ }).waitFor();
  await browser.checkAccessibility("access-roles");

  await page.getByRole("button", { name: "New role" }).click();
  const name = page.getByRole("textbox", { name: "Name", exact: true });
  const create = page.getByRole("button", { name: "Create" });
  for (const taken of ["payment", "admin"]) {
    await name.fill(taken);
    await page.getByText("A role with this name already exists").waitFor();
    expect(await create.isDisabled()).toBe(true);
  }
  await browser.checkAccessibility("access-role-taken");
  await name.fill("payments");
  expect(await create.isDisabled()).toBe(true);
  await page.getByRole("textbox", { name: "Resource", exact: true }).fill("/namespaces/shop");
  await expect.poll(() => create.isEnabled()).toBe(true);
  await page.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("tab", { name: "Tokens" }).click();
  await page.getByRole("button", { name: "New token" }).click();
  await page.getByRole("textbox", { name: "Name", exact: true }).fill("payment-1");
  await page.getByRole("checkbox", { name: "payment", exact: true }).check();
  await browser.checkAccessibility("access-new");
  await page.getByRole("button", { name: "Create" }).click();
  const token = page.getByRole("textbox", { name: "Token" });
  await expect.poll(() => token.inputValue()).toMatch(/^muster_payment-1_[0-9a-f]{40}$/);
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByRole("row", { name: /payment-1.*payment.*never/ }).waitFor();
  await browser.checkAccessibility("access-tokens");

  await page.getByRole("tab", { name: "Users" }).click();
  await page.getByRole("button", { name: "New user" }).click();
  await page.getByRole("textbox", { name: "Name", exact: true }).fill("jane");
  await page.getByRole("checkbox", { name: "payment", exact: true }).check();
  await browser.checkAccessibility("access-new-user");
  await page.getByRole("button", { name: "Create" }).click();
  const password = page.getByRole("textbox", { name: "Password" });
  await expect.poll(() => password.inputValue()).toMatch(/^[a-z0-9]{4}(-[a-z0-9]{4}){4}$/);
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByRole("row", { name: /jane.*never/ }).waitFor();
  await browser.checkAccessibility("access-users");
  await page.getByRole("button", { name: "Edit jane" }).click();
  await page.getByRole("checkbox", { name: "Disabled" }).check();
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("row", { name: /jane.*disabled/ }).waitFor();
  await page.getByRole("button", { name: "Delete jane" }).click();
  await page.getByRole("textbox", { name: "Type jane to confirm" }).fill("jane");
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await page.getByRole("heading", { name: "No users" }).waitFor();

  await page.getByRole("tab", { name: "Check access" }).click();
  await page
    .getByRole("combobox", { name: "User or token", exact: true })
    .selectOption("payment-1");
  await page.getByRole("combobox", { name: "Permission", exact: true }).selectOption("register");
  const resource = page.getByRole("textbox", { name: "Resource", exact: true });
  await resource.clear();
  await resource.pressSequentially("/namespaces/shop/services/cart");
  expect(await resource.inputValue()).toBe("/namespaces/shop/services/cart");
  await page.getByText(/alert:\s*Denied$/).waitFor();
  await resource.fill("/namespaces/shop/services/payment");
  await page.getByText(/alert:\s*Allowed$/).waitFor();
  await browser.checkAccessibility("access-check");

  await page.getByRole("tab", { name: "Tokens" }).click();
  await page.getByRole("button", { name: "Delete payment-1" }).click();
  await page.getByRole("textbox", { name: "Type payment-1 to confirm" }).fill("payment-1");
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await page.getByRole("heading", { name: "No tokens" }).waitFor();
  browser.expectNoErrors();
});

test("a role and a user are saved after a conflict, and keep the other change", async () => {
  const { muster } = env;
  const grants = [{ verbs: ["read"], on: "/namespaces/shop" }];
  await muster.call("PUT", "access/roles/support", { grants });
  await muster.call("PUT", "access/roles/billing", { grants });
  await muster.call("PUT", "access/users/joe", { roles: ["support"] });
  const browser = await env.openWindow();
  const { page } = browser;
  const saveTwice = async () => {
    const save = page.getByRole("button", { name: "Save" });
    await save.click();
    await page.getByText("Changed by someone else").waitFor();
    expect(await save.isDisabled()).toBe(true);
    await page.getByRole("button", { name: "Keep my changes" }).click();
    await save.click();
    await page.getByRole("dialog").waitFor({ state: "hidden" });
  };

  await browser.go("/access");
  await page.getByRole("tab", { name: "Roles" }).click();
  await page.getByRole("button", { name: "Edit support" }).click();
  await page.getByLabel("Description").fill("First line");
  const narrowed = [{ verbs: ["read"], on: "/namespaces/shop/services" }];
  await muster.call("PUT", "access/roles/support", { grants: narrowed });
  await saveTwice();
  expect(await muster.call("GET", "access/roles/support")).toMatchObject({
    description: "First line",
    grants: narrowed,
  });

  await page.getByRole("tab", { name: "Users" }).click();
  await page.getByRole("button", { name: "Edit joe" }).click();
  await page.getByRole("checkbox", { name: "billing", exact: true }).check();
  await muster.call("PUT", "access/users/joe", { roles: ["support"], disabled: true });
  await saveTwice();
  const joe = await muster.call("GET", "access/users/joe");
  expect(joe.disabled).toBe(true);
  expect(joe.roles).toEqual(expect.arrayContaining(["support", "billing"]));
  browser.expectNoErrors();
});
