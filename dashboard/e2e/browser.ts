import { accessSync, constants } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import axe from "axe-core";
import { chromium, type Browser, type Page } from "playwright-core";
import { expect } from "vitest";

const SCREENSHOTS = resolve(import.meta.dirname, "../build/screenshots");
export const CHECKS_ALL_VIEWS = Boolean(process.env.ALL_VIEWS) || Boolean(process.env.SCREENSHOTS);
export const WIDE = { width: Number(process.env.WIDTH ?? 1440), height: 900 };
export const NARROW = { width: 390, height: 844 };

/** Finds the Chromium executable: `CHROMIUM` if it is set, otherwise the first one on the PATH. */
function findChromium(): string {
  if (process.env.CHROMIUM) return process.env.CHROMIUM;
  for (const name of ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"]) {
    for (const folder of (process.env.PATH ?? "").split(delimiter)) {
      const path = join(folder, name);
      try {
        accessSync(path, constants.X_OK);
        return path;
      } catch {
        // Not installed here; try the next directory.
      }
    }
  }
  throw new Error("Chromium is not installed; see CONTRIBUTING.md");
}

/** A browser window that records its script and console errors. */
export class BrowserWindow {
  private readonly errors: string[] = [];

  private constructor(
    readonly page: Page,
    private readonly base: string,
    private readonly checkedPages: Set<string>,
  ) {
    page.on("pageerror", (error) => this.errors.push(String(error)));
    page.on("console", (message) => {
      // Chromium also logs rejected requests. Tests check how the page handles those.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource")) {
        this.errors.push(message.text());
      }
    });
  }

  /** @param checkedPages the pages whose narrow layout and dark theme need no further check */
  static async open(
    browser: Browser,
    base: string,
    checkedPages: Set<string>,
  ): Promise<BrowserWindow> {
    const context = await browser.newContext({ viewport: WIDE, colorScheme: "light" });
    return new BrowserWindow(await context.newPage(), base, checkedPages);
  }

  /** Opens a route such as `/ns/shop/configs` and waits for its heading. */
  async go(path: string): Promise<void> {
    await this.page.goto(`${this.base}/#${path}`);
    await this.page.getByRole("heading", { level: 1 }).waitFor();
  }

  /** Fails if the page had script errors or Content-Security-Policy violations. */
  expectNoErrors(): void {
    expect(this.errors).toEqual([]);
  }

  /** Like {@link checkAccessibility}, but also runs axe in CI, which has time for few views. */
  async checkMainView(name: string): Promise<void> {
    await this.checkAccessibility(name);
    if (!CHECKS_ALL_VIEWS) expect(await this.violations(), name).toEqual([]);
  }

  /**
   * Waits until the page has loaded. With ALL_VIEWS=1, then runs axe on the wide layout, and a test
   * file's first check of a page also covers the narrow layout, and contrast in the dark theme.
   * With SCREENSHOTS=1, checks every view and saves it in build/screenshots.
   */
  async checkAccessibility(name: string): Promise<void> {
    if (!CHECKS_ALL_VIEWS) {
      await this.page.setViewportSize(WIDE);
      await this.page.emulateMedia({ reducedMotion: "reduce" });
      return this.settle();
    }
    const page = await this.pageKind();
    const views = [
      ["wide", "light"],
      ["narrow", "light"],
      ...(process.env.SCREENSHOTS ? ([["narrow", "dark"]] as const) : []),
      ["wide", "dark"],
    ] as const;
    const isWideOnly = this.checkedPages.has(page) && !process.env.SCREENSHOTS;
    this.checkedPages.add(page);
    for (const [size, colorScheme] of isWideOnly ? views.slice(0, 1) : views) {
      await this.page.setViewportSize(size === "wide" ? WIDE : NARROW);
      await this.page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
      await this.settle();
      if (process.env.SCREENSHOTS) {
        await this.screenshot(`${name}-${size}-${colorScheme}.png`);
      }
      const found = await this.violations(colorScheme === "dark" ? "color-contrast" : undefined);
      expect(found, `${name}, ${size}, ${colorScheme}`).toEqual([]);
    }
    await this.page.emulateMedia({ colorScheme: "light" });
  }

  /** Saves a screenshot without the notices, which would shorten the page. */
  private async screenshot(file: string): Promise<void> {
    const setNotices = (display: string) =>
      this.page.locator(".muster-notices").evaluateAll((groups, value) => {
        for (const group of groups) group.style.display = value;
      }, display);
    await setNotices("none");
    await this.page.screenshot({ path: join(SCREENSHOTS, file) });
    await setNotices("");
  }

  /** Identifies the page by its route without names, its tab, and whether a dialog covers it. */
  private async pageKind(): Promise<string> {
    const route = new URL(new URL(this.page.url()).hash.slice(1), this.base);
    const path = route.pathname.replace(/^\/ns\/[^/]+/, "/ns").replace(/^(\/ns\/[^/]+\/).+/, "$1*");
    const dialogs = await this.page.locator("[role=dialog]").count();
    return [path, route.searchParams.get("tab"), dialogs].join(" ");
  }

  /** Waits until loading has finished and all animations have ended. */
  async settle(): Promise<void> {
    await expect.poll(() => this.page.locator(".pf-v6-c-skeleton").count()).toBe(0);
    await this.page.evaluate(async () => {
      const frame = () => new Promise((done) => requestAnimationFrame(done));
      const finiteAnimations = () =>
        document
          .getAnimations()
          .filter((animation) => animation.effect?.getComputedTiming().endTime !== Infinity);
      do {
        for (const animation of finiteAnimations()) animation.finish();
        await frame();
        await frame();
      } while (finiteAnimations().length > 0);
    });
  }

  /** Returns the accessibility violations that axe finds, for all rules or for one. */
  private async violations(rule?: string): Promise<string[]> {
    if (!(await this.page.evaluate(() => "axe" in window))) await this.page.evaluate(axe.source);
    return this.page.evaluate(async (only) => {
      const { axe } = window as unknown as { axe: typeof import("axe-core") };
      const { violations } = await axe.run(document, {
        resultTypes: ["violations"],
        ...(only !== undefined && { runOnly: [only] }),
      });
      return violations.map(
        ({ id, nodes }) => `${id}: ${nodes.map((node) => node.target.join(" ")).join(", ")}`,
      );
    }, rule);
  }

  async close(): Promise<void> {
    await this.page.context().close();
  }
}

export function launch(): Promise<Browser> {
  return chromium.launch({
    executablePath: findChromium(),
    args: [
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-quic",
      // Without a GPU, emulating one is slower than drawing directly.
      "--disable-gpu",
      "--disable-software-rasterizer",
    ],
  });
}
