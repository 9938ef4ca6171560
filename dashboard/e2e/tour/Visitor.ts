import type { Locator, Page, Request } from "playwright-core";
import { assert, expect, vi } from "vitest";
import { fingerprint, interceptWrites, visibleFaults } from "./inPage";

const REFUSAL = "The tour changes nothing.";
const CLICK_MILLIS = 15_000;
/** The reads with which pages ask whether something exists, so that 404 is a normal answer. */
const OPTIONAL = /\/namespaces\/[^/]+\/(source$|(history|rollouts|schemas)\/)/;

/**
 * Uses one control after another, checks what appears, and collects the faults. It confirms no
 * dialog. A button that writes at once gets an error instead, which the page must show.
 */
export class Visitor {
  readonly faults = new Set<string>();
  /** The names of the dialogs that have opened. */
  readonly dialogs = new Set<string>();
  private readonly loading = new Set<Request>();
  private downloads = 0;
  private action = "start";

  private constructor(
    readonly page: Page,
    private readonly patienceMillis: number,
  ) {
    page.setDefaultTimeout(CLICK_MILLIS);
    page.on("pageerror", (error) => this.report(String(error)));
    page.on("console", (message) => {
      // Chromium also logs each failed request, which the listeners below judge.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
        this.report(`the console says "${message.text()}"`);
    });
    page.on("request", (request) => {
      if (request.resourceType() !== "eventsource") this.loading.add(request);
    });
    page.on("requestfinished", (request) => this.loading.delete(request));
    page.on("requestfailed", (request) => {
      this.loading.delete(request);
      const error = request.failure()?.errorText ?? "";
      // A page cancels its requests when the user leaves it.
      if (error !== "net::ERR_ABORTED") this.report(`${error} for ${request.url()}`);
    });
    page.on("response", (response) => {
      const { pathname } = new URL(response.url());
      const isAbsent = response.status() === 404 && OPTIONAL.test(pathname);
      if (response.status() >= 400 && !isAbsent)
        this.report(`${response.status()} for ${pathname}`);
    });
    page.on("download", () => this.downloads++);
    // The browser's own prompt only asks whether to discard unsaved input.
    page.on("dialog", (prompt) => void prompt.accept());
  }

  /**
   * Takes over a page on which a user has signed in.
   *
   * @param patienceMillis how long a click may take to show its effect
   */
  static async of(page: Page, patienceMillis = CLICK_MILLIS): Promise<Visitor> {
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.addInitScript(interceptWrites, REFUSAL);
    await page.evaluate(interceptWrites, REFUSAL);
    return new Visitor(page, patienceMillis);
  }

  /** The page's address, such as `/access?tab=users`. */
  get address(): string {
    return new URL(this.page.url()).hash.slice(1) || "/";
  }

  /** Runs an action, and checks the page that it leaves. Returns false if the action failed. */
  async attempt(name: string, action: () => Promise<void>): Promise<boolean> {
    this.action = `${this.address}, ${name}`;
    try {
      await action();
      await this.inspect();
      return true;
    } catch (failure) {
      this.report((failure as Error).message);
      // A dialog that is still open would fail the next actions too.
      this.loading.clear();
      await this.page.reload();
      await this.settle();
      return false;
    }
  }

  /** Goes back to an address, as the browser's history would. */
  async returnTo(address: string): Promise<void> {
    await this.page.evaluate((hash) => location.assign(hash), `#${address}`);
  }

  async follow(link: Locator): Promise<void> {
    const before = this.address;
    await link.click();
    await this.eventually("the link leads nowhere", () => this.address !== before);
  }

  async select(tab: Locator): Promise<void> {
    const content = this.page.getByRole("main");
    const before = await content.innerText();
    // The click may draw the tabs anew, and their counts may change.
    const nameOf = async (each: Locator) => (await each.innerText()).replace(/\s*\d.*/s, "").trim();
    const name = await nameOf(tab);
    await tab.click();
    const selected = content.getByRole("tab", { selected: true });
    await this.eventually("the tab is not selected", async () => (await nameOf(selected)) === name);
    await this.settle();
    const panel = this.page.locator(`[id="${await selected.getAttribute("aria-controls")}"]`);
    expect(await panel.isVisible(), "the tab has no panel").toBe(true);
    expect(await panel.innerText(), "the tab is empty").toMatch(/\w/);
    expect(await content.innerText(), "the content has not changed").not.toBe(before);
  }

  /** Presses a button, which must have a visible effect, and closes the menu or dialog it opens. */
  async press(button: Locator): Promise<void> {
    const { page } = this;
    const state = async () => `${this.downloads} ${await page.evaluate(fingerprint)}`;
    const countRefused = () => page.evaluate(() => document.documentElement.dataset.refused);
    const [before, refused] = await Promise.all([state(), countRefused()]);
    await button.click();
    await this.eventually("nothing happens", async () => (await state()) !== before);
    await this.settle();
    const dialog = page.getByRole("dialog");
    const menu = page.getByRole("menu").or(page.getByRole("listbox"));
    if ((await countRefused()) !== refused) await this.readRefusal();
    if (await dialog.isVisible()) await this.cancel(dialog);
    else if (await menu.isVisible()) await this.close(menu);
  }

  private async readRefusal(): Promise<void> {
    const error = this.page.getByText(REFUSAL).last();
    await this.eventually("the failure is not shown", () => error.isVisible());
    const notices = this.page.locator(".pf-v6-c-alert-group").getByRole("button");
    if ((await notices.count()) > 0) await notices.first().click();
  }

  /** Checks a dialog, and closes it without confirming. */
  async cancel(dialog: Locator): Promise<void> {
    await dialog.waitFor();
    await this.inspect();
    const outline = await dialog.ariaSnapshot();
    const name = /^- '?dialog "(.+?)"/.exec(outline)?.[1];
    expect(name, "the dialog has no name").toBeDefined();
    expect(outline, "the dialog is empty").toMatch(/- '?(text|paragraph|combobox|row)/);
    this.dialogs.add(name ?? "");
    const close = dialog.getByRole("button", { name: /^(Cancel|Close)$/ }).last();
    // The command palette has no button.
    if (await close.isVisible()) await close.click();
    else await this.page.keyboard.press("Escape");
    await this.eventually("the dialog stays open", () => dialog.isHidden());
  }

  private async close(menu: Locator): Promise<void> {
    // This fails if the entry is covered or outside the window.
    await menu.getByRole("menuitem").or(menu.getByRole("option")).last().click({ trial: true });
    await this.page.keyboard.press("Escape");
    await this.eventually("the menu stays open", () => menu.isHidden());
  }

  private async inspect(): Promise<void> {
    await this.settle();
    for (const fault of await this.page.evaluate(visibleFaults, REFUSAL)) this.report(fault);
  }

  /** Waits until the page has drawn all responses, and has asked for nothing more. */
  private async settle(): Promise<void> {
    const isSettled = async () => {
      const loadingBefore = this.loading.size;
      const isDrawn = await this.page.evaluate(async () => {
        await new Promise((done) => requestAnimationFrame(done));
        // React draws a new page in several tasks, and the browser is idle only after the last.
        await new Promise((done) => requestIdleCallback(done));
        return document.querySelector("h1") && !document.querySelector(".pf-v6-c-skeleton");
      });
      return loadingBefore + this.loading.size === 0 && Boolean(isDrawn);
    };
    await this.eventually("it does not finish loading", isSettled, CLICK_MILLIS);
  }

  private async eventually(
    fault: string,
    condition: () => boolean | Promise<boolean>,
    timeout = this.patienceMillis,
  ): Promise<void> {
    await vi.waitFor(async () => assert(await condition(), fault), { timeout, interval: 10 });
  }

  private report(fault: string): void {
    this.faults.add(`${this.action}: ${fault}`);
  }
}
