import type { Request } from "playwright-core";
import { describe, expect, test } from "vitest";
import { TestEnvironment } from "./environment";

const APPLICATIONS = 2_000;
const INSTANCES = 30_000;
/** The first application is a large one. The others share the remaining instances. */
const LARGEST_INSTANCES = 5_000;
const BATCH = 500;
const ELEMENTS_MAX = 5_000;

// This takes too long for every CI run.
describe.runIf(process.env.SCALE)("with 2,000 applications and 30,000 instances", () => {
  const env = TestEnvironment.create(1, "-Xmx1g");
  const api = (method: string, path: string, body?: unknown) =>
    env.muster.call(method, `namespaces/shop${path}`, body);

  async function populate(): Promise<void> {
    await api("PUT", "");
    await api("PUT", "/configs/application.yaml", "timeout: 5\n");
    for (let start = 0; start < APPLICATIONS; start += BATCH) {
      const items = Array.from({ length: BATCH }, (_, index) => ({
        key: `app${start + index}/application.yaml`,
        value: btoa(`pool: ${index}\n`),
        flags: 0,
      }));
      await api("POST", "/import?format=consul", items);
    }
    for (let start = 0; start < INSTANCES; start += BATCH) {
      const register = Array.from({ length: BATCH }, (_, index) => {
        const n = start + index;
        const service = `app${n < LARGEST_INSTANCES ? 0 : n % APPLICATIONS}`;
        const address = `10.0.${n >> 8}.${n & 255}`;
        return { service, id: `i${n}`, instance: { address, port: 80, ephemeral: false } };
      });
      await api("POST", "/instances", { register });
    }
    expect((await api("GET", "/applications")).applications).toHaveLength(APPLICATIONS);
    expect(await api("GET", "/applications/app0")).toMatchObject({ counts: { total: 5_012 } });
    // A change of the shared file affects every application.
    const rollout = { steps: "10:1h,100" };
    const changes = [{ item: "application.yaml", content: "timeout: 6\n", rollout }];
    await api("POST", "/change-requests", { changes });
    await api("POST", "/change-requests/1?action=publish");
  }

  test("every page loads", { timeout: 300_000 }, async () => {
    await populate();
    const browser = await env.openWindow();
    const { page } = browser;
    const loading = new Set<Request>();
    page.on("request", (request) => request.resourceType() === "fetch" && loading.add(request));
    page.on("requestfinished", (request) => loading.delete(request));
    page.on("requestfailed", (request) => loading.delete(request));
    await browser.go("/ns/shop/applications");
    await page.getByRole("link", { name: "app0", exact: true }).waitFor();
    const entries = await page
      .getByRole("navigation", { name: "Main" })
      .getByRole("link", { includeHidden: true })
      .evaluateAll((links) => links.map((link) => link.getAttribute("href")?.slice(1) ?? ""));
    const details = [
      ...["", "?key=timeout", "?tab=instances", "?tab=timeline"].map(
        (tab) => `applications/app0${tab}`,
      ),
      ...["", "?tab=rollout", "?tab=delivery"].map((tab) => `configs/application.yaml${tab}`),
      ...["changes/1", "services/app0", "services?tab=zones", "services?tab=hosts"],
    ].map((path) => `/ns/shop/${path}`);
    for (const path of [...entries, ...details, "/search?q=pool"]) {
      const start = Date.now();
      await page.goto("about:blank");
      loading.clear();
      await browser.go(path);
      // Some parts of a page load without a placeholder.
      await expect.poll(() => loading.size).toBe(0);
      await browser.settle();
      await expect.poll(() => loading.size).toBe(0);
      const elements = await page.locator("*").count();
      console.log(`${path}: ${Date.now() - start} ms, ${elements} elements`);
      expect
        .soft(await page.locator(".pf-v6-c-alert.pf-m-danger").allInnerTexts(), path)
        .toEqual([]);
      expect.soft(elements, path).toBeLessThan(ELEMENTS_MAX);
    }
    browser.expectNoErrors();
  });
});
