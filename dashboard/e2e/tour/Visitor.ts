import type { Locator, Page, Request, Response } from "playwright-core";
import { assert, vi } from "vitest";
import { NAMESPACE } from "./data";
import { interceptWrites, observe, type View } from "./inPage";

const REFUSAL = "The tour changes nothing.";
/** Matches Playwright's timeout, since the machine may be busy. */
const LOAD_MILLIS = 30_000;

/** Tells whether an error response is part of a page's normal work. */
async function isExpected(response: Response): Promise<boolean> {
  const { pathname, searchParams } = new URL(response.url());
  // A node runs only a few dry runs at a time, and the page repeats one that has to wait.
  if (response.status() === 429) return searchParams.has("dryRun");
  const [, namespace, rest = ""] = /\/namespaces\/([^/]+)\/(.*)/.exec(pathname) ?? [];
  // The dialog that deletes a file of the running cart shows that refusal of its dry run.
  if (response.status() === 409 && rest === "change-requests" && searchParams.has("dryRun")) {
    const { code, allow } = (await response.json()) as { code: string; allow?: string };
    return code === "harmful-change" && allow === "drop";
  }
  if (response.status() !== 404 || namespace === undefined) return false;
  // Pages ask whether these exist. Events also mention the deleted namespaces of earlier tests.
  return /^(source$|(history|rollouts|schemas)\/)/.test(rest) || namespace !== NAMESPACE;
}

/**
 * Uses one control after another, checks what appears, and collects the faults. It confirms no
 * dialog. A button that writes at once gets an error instead, which the page must show.
 */
export class Visitor {
  private readonly faults = new Set<string>();
  private readonly dialogs = new Set<string>();
  private readonly loading = new Set<Request | Response>();
  private requests = 0;
  private downloads = 0;
  private action = "start";

  private constructor(
    readonly page: Page,
    private readonly patienceMillis: number,
  ) {
    page.on("pageerror", (error) => this.report(String(error)));
    page.on("console", (message) => {
      // Chromium also logs each failed request, which the listeners below judge.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
        this.report(`the console says "${message.text()}"`);
    });
    page.on("request", (request) => {
      if (request.resourceType() === "eventsource") return;
      this.requests++;
      this.loading.add(request);
    });
    page.on("requestfinished", (request) => this.loading.delete(request));
    page.on("requestfailed", (request) => {
      this.loading.delete(request);
      const error = request.failure()?.errorText ?? "";
      // A page cancels its requests when the user leaves it.
      if (error !== "net::ERR_ABORTED") this.report(`${error} for ${request.url()}`);
    });
    page.on("response", (response) => {
      if (response.status() >= 400) void this.judge(response);
    });
    page.on("download", () => this.downloads++);
    // The browser's own prompt only asks whether to discard unsaved input.
    page.on("dialog", (prompt) => void prompt.accept());
  }

  /**
   * Opens the dashboard in an empty window whose user has signed in.
   *
   * @param patienceMillis how long a click may take to show its effect
   */
  static async open(page: Page, url: string, patienceMillis = LOAD_MILLIS): Promise<Visitor> {
    const visitor = new Visitor(page, patienceMillis);
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.addInitScript(interceptWrites, REFUSAL);
    await page.goto(url);
    await visitor.settle();
    return visitor;
  }

  /** The page's address, such as `/access?tab=users`. */
  get address(): string {
    return new URL(this.page.url()).hash.slice(1) || "/";
  }

  /** Returns the faults and the names of the dialogs that it has seen since the last call. */
  takeFindings(): { faults: string[]; dialogs: string[] } {
    const findings = { faults: [...this.faults], dialogs: [...this.dialogs] };
    this.faults.clear();
    this.dialogs.clear();
    return findings;
  }

  report(fault: string): void {
    this.faults.add(`${this.action}: ${fault}`);
  }

  /** Reports an unexpected error response. The page has not settled until its body is read. */
  private async judge(response: Response): Promise<void> {
    this.loading.add(response);
    if (!(await isExpected(response).catch(() => false)))
      this.report(`${response.status()} for ${new URL(response.url()).pathname}`);
    this.loading.delete(response);
  }

  /** Runs an action, and reports its failure as a fault. */
  async attempt(name: string, action: () => Promise<unknown>): Promise<void> {
    this.action = `${this.address}, ${name}`;
    try {
      await action();
    } catch (failure) {
      this.report((failure as Error).message);
      // A dialog that is still open would fail the next actions too.
      if ((await this.page.getByRole("dialog").count()) > 0) await this.page.reload();
      this.loading.clear();
      await this.settle();
    }
  }

  /** Goes back to an address, as the browser's history would. */
  async returnTo(address: string): Promise<void> {
    await this.page.evaluate((hash) => location.assign(hash), `#${address}`);
    await this.settle();
  }

  async follow(link: Locator): Promise<void> {
    const before = this.address;
    await link.click();
    await this.expectThat("the link leads nowhere", () => this.address !== before);
  }

  async select(tab: Locator, name: string): Promise<void> {
    const before = await this.settle();
    await tab.click();
    const isSelected = (view: View) =>
      view.tab?.name !== before.tab?.name && name.startsWith(view.tab?.name ?? "?");
    const text = (await this.expectThat("the tab is not selected", isSelected)).tab?.text ?? "";
    assert(/\w/.test(text), "the tab is empty");
    assert(text !== before.tab?.text, "the content has not changed");
  }

  /** Presses a button, which must have a visible effect, and closes the menu or dialog it opens. */
  async press(button: Locator): Promise<void> {
    const { downloads } = this;
    const before = await this.settle();
    await button.click();
    const after = await this.expectThat(
      "nothing happens",
      ({ fingerprint }) => fingerprint !== before.fingerprint || this.downloads > downloads,
    );
    if (after.refusals > before.refusals) await this.readRefusal();
    if (after.dialog) await this.cancelDialog();
    else if (after.hasMenu) await this.closeMenu();
  }

  /** Checks the dialog that is opening, and closes it without confirming. */
  async cancelDialog(): Promise<void> {
    const { dialog } = await this.expectThat("no dialog opens", (view) => Boolean(view.dialog));
    assert(dialog?.name, "the dialog has no name");
    assert(/\w/.test(dialog.text.replace(dialog.name, "")), "the dialog is empty");
    this.dialogs.add(dialog.name);
    const close = this.page
      .locator("[role=dialog]")
      .getByRole("button", { name: /^(Cancel|Close)$/ })
      .last();
    // The command palette has no button.
    if (await close.isVisible()) await close.click();
    else await this.page.keyboard.press("Escape");
    await this.expectThat("the dialog stays open", (view) => view.dialog === undefined);
  }

  /** Waits until the page has drawn all responses and asks for nothing more, and checks it. */
  async settle(): Promise<View> {
    const view = await vi.waitFor(
      async () => {
        const { requests } = this;
        assert(this.loading.size === 0, "a request does not end");
        const seen = await this.page.evaluate(observe, REFUSAL);
        assert(!seen.isLoading && this.requests === requests, "it does not finish loading");
        return seen;
      },
      { timeout: LOAD_MILLIS, interval: 5 },
    );
    for (const fault of view.faults) this.report(fault);
    return view;
  }

  /** Waits until the page has settled in a view that meets a condition. */
  private async expectThat(fault: string, condition: (view: View) => boolean): Promise<View> {
    const deadline = Date.now() + this.patienceMillis;
    for (;;) {
      const view = await this.settle();
      if (condition(view)) return view;
      assert(Date.now() < deadline, fault);
    }
  }

  private async readRefusal(): Promise<void> {
    await this.page.getByText(REFUSAL).last().waitFor({ timeout: this.patienceMillis });
    const close = this.page.locator(".muster-notices button").first();
    if (await close.isVisible()) await close.click();
  }

  private async closeMenu(): Promise<void> {
    // This fails if the entry is covered or outside the window.
    await this.page.locator("[role=menuitem], [role=option]").last().click({ trial: true });
    await this.page.keyboard.press("Escape");
    await this.expectThat("the menu stays open", ({ hasMenu }) => !hasMenu);
  }
}
