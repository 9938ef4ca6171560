import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { beforeAll, expect, test, vi } from "vitest";
import { freePort } from "./muster";
import { TestEnvironment } from "./environment";

const ROOT = resolve(import.meta.dirname, "../..");
const env = TestEnvironment.create(
  1,
  "-Dmuster.insecure.no-tokens=true",
  "-Dmuster.access.trusted-proxies=127.0.0.1",
);
let base = "";

// Starts nginx with docs/operations/nginx.conf, without TLS.
beforeAll(async () => {
  const folder = await mkdtemp(join(tmpdir(), "muster-nginx-"));
  const address = `127.0.0.1:${await freePort()}`;
  const site = (await readFile(join(ROOT, "docs/operations/nginx.conf"), "utf8"))
    .replace(/(\s*server [^;{]+;)+/, `server ${new URL(env.url).host};`)
    .replace("443 ssl", address)
    .replaceAll(/ssl_certificate.*/g, "");
  await writeFile(join(folder, "site.conf"), site);
  await copyFile(join(ROOT, "src/test/resources/nginx.conf"), join(folder, "nginx.conf"));
  const nginx = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], {
    env: { PATH: `${process.env.PATH ?? ""}:/usr/sbin` },
    stdio: ["ignore", "ignore", "inherit"],
  });
  await vi.waitFor(() => readFile(join(folder, "nginx.pid")), 30_000);
  base = `http://${address}/muster`;
  return async () => {
    nginx.kill();
    await once(nginx, "exit");
    await rm(folder, { recursive: true });
  };
});

test("the dashboard streams changes and saves with a weakened ETag", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await page.goto(`${base}#/cluster`);
  await page.getByText("Live", { exact: true }).waitFor();
  await page.getByRole("link", { name: "Tree" }).click();

  await env.muster.call("PUT", "tree/job", "before");
  expect((await fetch(`${base}/api/v1/tree/job`)).headers.get("ETag")).toMatch(/^W\//);
  await page.getByRole("treeitem", { name: "job" }).click();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("New data").fill("after");
  await page.getByRole("button", { name: "Save" }).click();
  await expect.poll(() => env.muster.call("GET", "tree/job")).toBe("after");
  browser.expectNoErrors();
});

test("Swagger UI sends its requests through the prefix", async () => {
  const { page } = await env.openWindow();
  page.setDefaultTimeout(90_000); // It renders the whole API document.
  await page.goto(`${base}/q/swagger-ui#/Ping/ping`);
  await page.getByRole("button", { name: "Try it out" }).click();
  const response = page.waitForResponse(`${base}/api/v1/ping`);
  await page.getByRole("button", { name: "Execute" }).click();
  expect(await (await response).json()).toEqual({ pong: true });
});
