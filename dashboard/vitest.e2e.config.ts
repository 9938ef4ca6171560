import { defineConfig } from "vitest/config";

/** Runs the browser tests in e2e/, which start real servers. */
export default defineConfig({
  test: {
    include: ["e2e/**/*.e2e.ts"],
    environment: "node",
    // Each file starts its own servers, and spends half its time waiting for them and the browser.
    maxWorkers: 2,
    // Loads Playwright once per worker instead of once per file.
    isolate: false,
    testTimeout: 120_000,
    // Matches Playwright's timeout, since the machine may be busy.
    expect: { poll: { timeout: 30_000 } },
    hookTimeout: 120_000,
  },
});
