import { createServer, request, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { afterEach, expect, test } from "vitest";
import { NARROW, WIDE } from "./browser";
import { Stage } from "./stage";

const stage = Stage.of();
const FIRST_LOAD_BYTES_MAX = 350_000;
let proxy: Server | undefined;

afterEach(() => {
  proxy?.closeAllConnections();
  proxy?.close();
});

/** A proxy that serves Muster under a path prefix and weakens ETags, as nginx does with gzip. */
async function behind(prefix: string): Promise<string> {
  const server = createServer((incoming, outgoing) => {
    const path = incoming.url ?? "";
    if (!path.startsWith(`${prefix}/`)) {
      outgoing.writeHead(404).end("outside");
      return;
    }
    const url = stage.url + path.slice(prefix.length);
    const passed = request(
      url,
      { method: incoming.method, headers: incoming.headers },
      (answer) => {
        if (answer.headers.etag?.startsWith('"')) answer.headers.etag = `W/${answer.headers.etag}`;
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.pipe(outgoing);
      },
    );
    passed.on("error", () => outgoing.destroy());
    outgoing.on("close", () => passed.destroy());
    incoming.pipe(passed);
  });
  proxy = server;
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`;
}

test("it works behind a proxy with a path prefix and weak ETags", async () => {
  const visitor = await stage.visitor();
  const { page } = visitor;
  await page.goto(`${await behind("/ops/muster")}/#/cluster`);
  await page.getByRole("row", { name: /n1/ }).waitFor();
  await page.getByText("Live", { exact: true }).waitFor();

  await stage.muster.call("PUT", "tree/job", "before");
  await page.getByRole("link", { name: "Tree" }).click();
  await page.getByRole("treeitem", { name: "job" }).click();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("New data").fill("after");
  await page.getByRole("button", { name: "Save" }).click();
  await expect.poll(() => stage.muster.call("GET", "tree/job")).toBe("after");
  visitor.expectNoComplaints();
});

test("Configs and Services are in the navigation on the first visit", async () => {
  const visitor = await stage.visitor();
  const menu = visitor.page.getByRole("navigation", { name: "Main" });
  const targets = () =>
    Promise.all(
      ["Configs", "Services"].map((name) => menu.getByRole("link", { name }).getAttribute("href")),
    );
  await visitor.go("/");
  expect(await targets()).toEqual(["#/namespaces", "#/namespaces"]);
  await stage.muster.call("PUT", "namespaces/first");
  await expect.poll(targets).toEqual(["#/ns/first/configs", "#/ns/first/services"]);

  await stage.muster.call("PUT", "namespaces/second");
  await stage.muster.call("DELETE", "namespaces/first");
  await expect.poll(targets).toEqual(["#/ns/second/configs", "#/ns/second/services"]);
  visitor.expectNoComplaints();
});

test("the namespace picker marks frozen and review-required namespaces", async () => {
  const freezeFrom = (from: string) => [{ from, until: "2100-01-01T00:00:00Z", reason: "sale" }];
  await stage.muster.call("PUT", "namespaces/prod", {
    approvals: 1,
    freezes: freezeFrom("2020-01-01T00:00:00Z"),
  });
  await stage.muster.call("PUT", "namespaces/later", {
    freezes: freezeFrom("2099-01-01T00:00:00Z"),
  });
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/prod/services");
  const bar = page.getByRole("banner");
  await bar.getByText("Frozen").waitFor();
  await bar.getByRole("button", { name: "prod" }).click();
  const option = (name: string) => page.getByRole("option", { name }).innerText();
  expect(await option("prod")).toMatch(/frozen/i);
  expect(await option("prod")).toMatch(/review required/i);
  expect(await option("later")).not.toMatch(/frozen|review/i);
  visitor.expectNoComplaints();
});

test("the first load is small", async () => {
  const { page } = await stage.visitor();
  const sizes: Promise<readonly [string, number]>[] = [];
  page.on("response", (answer) => {
    if (!/\/api\/|\/q\//.test(answer.url())) {
      sizes.push(answer.body().then((body) => [answer.url(), gzipSync(body).length] as const));
    }
  });
  await page.goto(stage.url);
  await page.getByRole("heading", { level: 1 }).waitFor();
  await page.getByText("Live", { exact: true }).waitFor();
  const loaded = await Promise.all(sizes);
  const sum = loaded.reduce((before, [, size]) => before + size, 0);
  expect(sum, JSON.stringify(loaded, null, 1)).toBeLessThan(FIRST_LOAD_BYTES_MAX);
});

test("the command palette navigates, and the theme survives a reload", async () => {
  await stage.muster.call("PUT", "namespaces/shop");
  await stage.muster.call("PUT", "namespaces/shop/configs/checkout/limits.json", "{}", {
    "Content-Type": "application/json",
  });
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/shop/configs");
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("limits");
  await page.getByRole("option", { name: /checkout\/limits.json/ }).waitFor();
  await visitor.inspect("palette");
  await page.keyboard.press("Enter");
  await page.waitForURL(/configs\/checkout\/limits.json/);

  await stage.muster.call("PUT", "namespaces/shop/services/payment/instances/p1", {
    address: "10.0.0.1",
    port: 80,
  });
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox", { name: "Search" }).fill("paym");
  await page.getByRole("option", { name: /payment/ }).waitFor();
  await page.goBack();
  await page.getByRole("dialog").waitFor({ state: "detached" });

  await page.getByRole("button", { name: "Dark theme" }).click();
  await page.reload();
  await page.getByRole("button", { name: "Light theme" }).waitFor();
  visitor.expectNoComplaints();
});

test("an unknown namespace shows a not-found page until it is created", async () => {
  await stage.muster.call("PUT", "namespaces/shop");
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/ns/sohp/services");
  await page.getByText("Namespace not found").waitFor();
  await visitor.inspect("no-namespace");
  expect(await page.getByRole("link", { name: "Configs" }).count()).toBe(0);
  // Creating the namespace updates the page.
  await stage.muster.call("PUT", "namespaces/sohp");
  await page.getByText("No services registered").waitFor();
  visitor.expectNoComplaints();
});

test("the page shows that it is not live while the server is down", async () => {
  const visitor = await stage.visitor();
  const { page } = visitor;
  await visitor.go("/cluster");
  await page.getByText("Live", { exact: true }).waitFor();
  await stage.muster.node(0).kill();
  await page.getByText(/Not live since/).waitFor();
  await visitor.inspect("not-live");
  await page.setViewportSize(NARROW);
  // The last button of the top bar still fits in the window.
  const theme = await page.getByRole("button", { name: "Dark theme" }).boundingBox();
  expect((theme?.x ?? Infinity) + (theme?.width ?? 0)).toBeLessThanOrEqual(NARROW.width);
  await page.setViewportSize(WIDE);
  // A page whose code was not loaded yet appears once the server is back.
  await page.getByRole("link", { name: "Sessions" }).click();
  stage.muster.node(0).start();
  await stage.muster.node(0).ready();
  await page.getByText("Live", { exact: true }).waitFor();
  await page.getByRole("heading", { level: 1, name: "Sessions" }).waitFor();
});
