import type { Page } from "playwright-core";

/** Replaces the text in the item's editor. */
export async function write(page: Page, name: string, text: string): Promise<void> {
  const editor = page.getByRole("textbox", { name: `Content of ${name}` });
  await editor.click();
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
