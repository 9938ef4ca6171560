import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe } from "vitest";
import { launch, BrowserWindow } from "./browser";
import { Muster } from "./muster";

/** The Content-Security-Policy that the server sends with the dashboard. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
  "font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** The cluster and browser that the tests of one file share. */
export class TestEnvironment {
  private static current: TestEnvironment | undefined;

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

  /**
   * Runs suites one after another against one server, which saves a start for each. A suite begins
   * without namespaces. One that needs other settings, or injects a fault, gets its own file.
   */
  static share(suites: Readonly<Record<string, () => Promise<unknown>>>): void {
    const env = TestEnvironment.create(
      1,
      `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
      "-Dmuster.outbound.allow=127.0.0.1/32",
    );
    for (const [name, load] of Object.entries(suites)) {
      describe(name, async () => {
        TestEnvironment.current = env;
        afterAll(() => env.deleteNamespaces());
        await load();
      });
    }
  }

  /** Returns the environment of a suite that {@link share} is loading. */
  static shared(): TestEnvironment {
    if (TestEnvironment.current === undefined) throw new Error("run the suite's .e2e.ts file");
    return TestEnvironment.current;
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
    const browser = await this.openSharedWindow();
    this.windows.push(browser);
    return browser;
  }

  /** Opens a window for several tests. The caller closes it. */
  openSharedWindow(): Promise<BrowserWindow> {
    if (this.browser === undefined) throw new Error("the browser has not started");
    return BrowserWindow.open(this.browser, this.address, this.checkedPages);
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

  private async deleteNamespaces(): Promise<void> {
    const { namespaces } = await this.muster.call("GET", "namespaces");
    for (const { name } of namespaces as { name: string }[]) {
      const path = `namespaces/${encodeURIComponent(name)}`;
      await this.muster.call("PUT", path, { approvals: 0, freezes: [] });
      await this.muster.call("DELETE", `${path}?force=true`);
    }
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
