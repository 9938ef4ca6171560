import { beforeAll, expect, test } from "vitest";
import { replaceText } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.create(
  1,
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);
const CHILDREN = 2_100;
const CONCURRENCY = 25;

/** Creates many children of a node, a bounded number at a time. */
async function createChildren(parent: string): Promise<void> {
  let next = 0;
  await env.muster.call("PUT", `tree/${parent}`, "");
  const create = async () => {
    while (next < CHILDREN) {
      const name = `job-${String(next++).padStart(5, "0")}`;
      await env.muster.call("PUT", `tree/${parent}/${name}`, "at 3");
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, create));
}

beforeAll(() => createChildren("many"));

test("a node is created, edited despite a concurrent write, and deleted recursively", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const { muster } = env;
  await browser.go("/tree");
  await page.getByRole("button", { name: "Create child" }).click();
  await page.getByLabel("Name", { exact: true }).fill("jobs/nightly");
  await page.getByLabel("Data", { exact: true }).fill('{"at":3,"shards":[1,2]}');
  await page.getByRole("button", { name: "Create", exact: true }).click();
  await page.getByRole("heading", { name: "nightly" }).waitFor();
  await page.getByText('"at": 3').waitFor();

  await page.getByRole("button", { name: "Edit" }).click();
  await muster.call("PUT", "tree/jobs/nightly", '{"at":5}');
  await replaceText(page, "New data", '{"at":4}');
  await page.getByLabel("Current data").getByText('"at": 5').waitFor();
  await browser.checkAccessibility("tree-overtaken");
  await page.getByRole("button", { name: "Keep my changes" }).click();
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText('"at": 4').waitFor();
  expect(await muster.call("GET", "tree/jobs/nightly")).toEqual({ at: 4 });

  await page.getByRole("treeitem", { name: /^jobs/ }).click();
  await page.getByRole("heading", { name: "jobs" }).waitFor();
  await page.getByRole("button", { name: "Delete" }).click();
  await page.getByLabel("Type jobs to confirm").fill("jobs");
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByRole("heading", { name: "Tree" }).waitFor();
  await page.getByRole("treeitem", { name: /^jobs/ }).waitFor({ state: "detached" });
  await expect(muster.call("GET", "tree/jobs")).rejects.toThrow("404");
  browser.expectNoErrors();
});

test("thousands of children load on scroll, and new ones appear live", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/tree/many");
  const tree = page.getByRole("tree");
  const item = (name: string) => page.getByRole("treeitem", { name, exact: true });
  await item("job-00000").waitFor();
  expect(await page.getByRole("treeitem").count()).toBeLessThan(100);

  await env.muster.call("PUT", "tree/many/job-00000a", "new");
  await item("job-00000a").waitFor();

  const last = item(`job-0${CHILDREN - 1}`);
  await expect
    .poll(async () => {
      await tree.evaluate((element) => element.scrollTo(0, element.scrollHeight));
      return last.count();
    })
    .toBe(1);

  await page.keyboard.press("/");
  await page.keyboard.type("/many/job-01234");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "job-01234" }).waitFor();
  await expect.poll(() => item("job-01234").getAttribute("aria-selected")).toBe("true");
  browser.expectNoErrors();
});

test("a node managed by Muster is read-only and links to its page", async () => {
  const { muster } = env;
  await muster.call("PUT", "namespaces/shop");
  const yaml = { "Content-Type": "application/yaml" };
  await muster.call("PUT", "namespaces/shop/configs/checkout/app.yaml", "port: 80", yaml);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/tree/history/shop/checkout%252Fapp.yaml");
  await page.getByRole("heading", { name: "checkout%2Fapp.yaml" }).waitFor();
  const screen = page.getByRole("link", { name: "Config checkout/app.yaml" });
  await screen.waitFor();
  expect(await screen.getAttribute("href")).toBe("#/ns/shop/configs/checkout/app.yaml");
  expect(await page.getByRole("button", { name: "Delete" }).count()).toBe(0);
  await browser.checkAccessibility("tree");
  browser.expectNoErrors();
});

test("a secret shows a link to its config instead of data", async () => {
  await env.muster.call("PUT", "namespaces/vault");
  await env.muster.call("PUT", "namespaces/vault/configs/db.txt?secret=true", "hunter2");
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/tree/config/vault/db.txt");
  await page.getByRole("heading", { name: "Encrypted secret" }).waitFor();
  await page.getByRole("link", { name: "Config db.txt" }).waitFor();
  expect(await page.getByRole("link", { name: "Download" }).count()).toBe(0);
  browser.expectNoErrors();
});
