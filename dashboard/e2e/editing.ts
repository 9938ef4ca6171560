import type { Page } from "playwright-core";
import { expect } from "vitest";

/** Replaces the text in the item's editor. */
export function write(page: Page, name: string, text: string): Promise<void> {
  return replaceText(page, `Content of ${name}`, text);
}

/** Replaces a code editor's text as a user does. Playwright's `fill` bypasses its selection. */
export async function replaceText(page: Page, label: string, text: string): Promise<void> {
  await page.getByRole("textbox", { name: label }).click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/** Enters the optional message, clicks the dialog's action and waits for the dialog to close. */
export async function confirmDialog(page: Page, action: string, message?: string): Promise<void> {
  const dialog = page.getByRole("dialog");
  if (message !== undefined) await dialog.getByLabel("Message").fill(message);
  await dialog.getByRole("button", { name: action }).click();
  await dialog.waitFor({ state: "detached" });
}

/** Checks that a harm is not allowed yet and disables the dialog's action, and then allows it. */
export async function allowHarm(page: Page, harm: string, action: string): Promise<void> {
  const dialog = page.getByRole("dialog");
  const checkbox = dialog.getByRole("checkbox", { name: `Allow ${harm}` });
  expect(await checkbox.isChecked()).toBe(false);
  expect(await dialog.getByRole("button", { name: action, exact: true }).isDisabled()).toBe(true);
  await checkbox.check();
}

/** Waits until the dialog of a change has its plan, so that a key can confirm it. */
export function awaitPlan(page: Page): Promise<void> {
  return page.getByRole("dialog").getByRole("status").waitFor();
}

/** Opens the dialog of a cell of an application's values, and enters a value. */
export async function editValue(page: Page, cell: string, value: string): Promise<void> {
  await page.getByRole("button", { name: `Edit ${cell}` }).click();
  await page.getByRole("dialog").getByLabel("Value").fill(value);
}
