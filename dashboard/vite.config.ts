import react from "@vitejs/plugin-react";
import type { Plugin } from "postcss";
import { defineConfig } from "vitest/config";

/** The server that `npm run dev` talks to. */
const server = process.env.MUSTER ?? "http://127.0.0.1:8080";

/** PatternFly's unused themes, which would be a tenth of the first load. */
const OTHER_THEMES = /pf-v6-theme-(high-contrast|felt)/;
const withoutOtherThemes: Plugin = {
  postcssPlugin: "muster-without-other-themes",
  Rule(rule) {
    if (rule.selectors.every((selector) => OTHER_THEMES.test(selector))) rule.remove();
  },
};

export default defineConfig({
  // A relative base works behind any path prefix.
  base: "./",
  css: { postcss: { plugins: [withoutOtherThemes] } },
  plugins: [react()],
  build: {
    target: "es2022",
    // The Content-Security-Policy allows data: URIs only for images.
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 1000,
    // The server's build adds these licenses to its third-party notices.
    license: { fileName: "licenses.json" },
  },
  server: { proxy: { "/api": server, "/q": server } },
  test: {
    environment: "jsdom",
    include: ["src/**/*.test.{ts,tsx}"],
    setupFiles: "src/testing/setup.ts",
    // The tests clean up after themselves, and isolating each file would take ten times as long.
    isolate: false,
  },
});
