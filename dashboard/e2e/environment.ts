import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll } from "vitest";
import { launch, BrowserWindow } from "./browser";
import { Muster } from "./muster";

/** The Content-Security-Policy that the server sends with the dashboard. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
  "font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** The cluster and browser that the tests of one file share. */
export class TestEnvironment {
  private running: Muster | undefined;
  private browser: Browser | undefined;
  private address = "";
  private closePreview: () => Promise<void> = () => Promise.resolve();
  private windows: BrowserWindow[] = [];
  private readonly checkedPages = new Set<string>();

  private constructor(
    private readonly size: 1 | 3,
    private readonly settings: readonly string[],
  ) {}

  /**
   * Creates the environment and registers its setup and teardown hooks. Call it at the top level of
   * a test file.
   *
   * @param settings server options, such as `-Dname=value`
   */
  static create(size: 1 | 3 = 1, ...settings: string[]): TestEnvironment {
    const env = new TestEnvironment(size, settings);
    beforeAll(() => env.open());
    afterEach(() => env.closeWindows());
    afterAll(() => env.close());
    return env;
  }

  get muster(): Muster {
    if (this.running === undefined) throw new Error("the server has not started");
    return this.running;
  }

  /** The base URL of the dashboard. */
  get url(): string {
    return this.address;
  }

  /** Opens a browser window with empty storage. It is closed after the test. */
  async openWindow(): Promise<BrowserWindow> {
    if (this.browser === undefined) throw new Error("the browser has not started");
    const browser = await BrowserWindow.open(this.browser, this.address, this.checkedPages);
    this.windows.push(browser);
    return browser;
  }

  private async open(): Promise<void> {
    this.browser = await launch();
    this.running = await Muster.start(this.size, this.settings);
    this.address = this.running.url;
    // Tests use the dashboard packaged in the server. DASHBOARD=dist serves the output of `npm run
    // build` in front of the same server instead, which is quicker during development.
    if (process.env.DASHBOARD === "dist") await this.openPreview(this.running.url);
  }

  private async openPreview(api: string): Promise<void> {
    const { preview } = await import("vite");
    const server = await preview({
      preview: {
        port: 0,
        host: "127.0.0.1",
        proxy: { "/api": api, "/q": api },
        headers: { "Content-Security-Policy": POLICY },
      },
      logLevel: "error",
    });
    this.closePreview = () => server.close();
    const address = server.httpServer.address();
    if (address === null || typeof address === "string") throw new Error("no port");
    this.address = `http://127.0.0.1:${address.port}`;
  }

  private async closeWindows(): Promise<void> {
    await Promise.all(this.windows.map((browser) => browser.close()));
    this.windows = [];
  }

  private async close(): Promise<void> {
    await this.browser?.close();
    await this.closePreview();
    await this.running?.close();
  }
}
