import type { Page } from "playwright-core";

/** Has the editor say something else. */
export async function write(page: Page, name: string, text: string): Promise<void> {
  const editor = page.getByRole("textbox", { name: `Content of ${name}` });
  await editor.click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/** Says why, and does what a dialog asks about. */
export async function agree(page: Page, action: string, why?: string): Promise<void> {
  const dialog = page.getByRole("dialog");
  if (why !== undefined) await dialog.getByLabel("Message").fill(why);
  await dialog.getByRole("button", { name: action }).click();
  await dialog.waitFor({ state: "detached" });
}
