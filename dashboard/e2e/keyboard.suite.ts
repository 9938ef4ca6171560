import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { awaitPlan } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();
const TABS_MAX = 100;
const SLOW_MILLIS = 1_000;

beforeAll(async () => {
  await env.muster.call("PUT", "namespaces/shop");
});

/** Returns the name of the focused element, or "nothing" if the focus is lost. */
function focusedName(page: Page): Promise<string> {
  return page.evaluate(() => {
    let element = document.activeElement;
    while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
    if (!(element instanceof HTMLElement) || element === document.body) return "nothing";
    const label = element instanceof HTMLInputElement ? element.labels?.[0]?.innerText : undefined;
    return element.getAttribute("aria-label") ?? label ?? (element.id || element.innerText);
  });
}

function expectFocus(page: Page, name: string | RegExp): Promise<void> {
  const poll = expect.poll(() => focusedName(page));
  return typeof name === "string" ? poll.toBe(name) : poll.toMatch(name);
}

/** Presses Tab until the named element has the focus. */
async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  const seen: string[] = [];
  for (let count = 0; count < TABS_MAX; count++) {
    await page.keyboard.press("Tab");
    const now = await focusedName(page);
    if (typeof name === "string" ? now === name : name.test(now)) return;
    seen.push(now);
  }
  throw new Error(`Tab never reached ${name}; it visited ${seen.join(", ")}`);
}

test("a namespace and its first item are made without a mouse", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  const { keyboard } = page;
  await browser.go("/namespaces");
  await page.getByRole("row", { name: /shop/ }).waitFor();
  await tabTo(page, "New namespace");
  await keyboard.press("Enter");
  await expectFocus(page, /^Name/);
  await keyboard.type("zoo");
  await keyboard.press("Enter");
  await page.getByRole("row", { name: /zoo/ }).waitFor();
  await expectFocus(page, "New namespace");

  await tabTo(page, "zoo");
  await keyboard.press("Enter");
  await page.getByRole("heading", { level: 1, name: "Configs" }).waitFor();
  // The focus starts at the main content, so that Tab skips the navigation.
  await expectFocus(page, "main");
  await tabTo(page, "New item");
  await keyboard.press("Enter");
  await expectFocus(page, /^Name/);
  await keyboard.type("lions.yaml");
  await keyboard.press("Enter");
  await page.getByRole("textbox", { name: "Content of lions.yaml" }).waitFor();
  await expectFocus(page, "main");
  await tabTo(page, "Content of lions.yaml");
  await keyboard.type("count: 2");
  await keyboard.press("Control+s");
  await expectFocus(page, /^Message/);
  await keyboard.press("Escape");
  await expectFocus(page, "Content of lions.yaml");
  await keyboard.press("Control+s");
  await expectFocus(page, /^Message/);
  await awaitPlan(page);
  await keyboard.press("Enter");
  await page.getByText("release 1").waitFor();
  await expectFocus(page, "Content of lions.yaml");
  expect(await env.muster.call("GET", "namespaces/zoo/configs/lions.yaml")).toBe("count: 2");

  // Delays the item counts, so that the user confirms while the cached ones are still stale.
  await page.route(/counts=true/, async (route) => {
    await new Promise((resolve) => setTimeout(resolve, SLOW_MILLIS));
    await route.continue();
  });
  await browser.go("/namespaces");
  await page.getByRole("row", { name: /zoo/ }).waitFor();
  await tabTo(page, "Delete zoo");
  await keyboard.press("Enter");
  await expectFocus(page, "Type zoo to confirm");
  await keyboard.type("zoo");
  await keyboard.press("Enter");
  await page.getByRole("row", { name: /zoo/ }).waitFor({ state: "detached" });
  await expectFocus(page, "Namespaces");
  browser.expectNoErrors();
});

test("Escape leaves an editor, and not the dialog around it", async () => {
  const item = "namespaces/shop/configs/conflict.yaml";
  await env.muster.call("PUT", item, "a: 1\nb: 1\nc: 1\nd: 1\n");
  const browser = await env.openWindow();
  const { page } = browser;
  const { keyboard } = page;
  await browser.go("/ns/shop/configs/conflict.yaml");
  await page.getByRole("textbox", { name: "Content of conflict.yaml" }).waitFor();
  await tabTo(page, "Content of conflict.yaml");
  await keyboard.press("Control+End");
  await keyboard.type("e: 1");
  await env.muster.call("PUT", item, "a: 2\nb: 1\nc: 1\nd: 1\n");
  await page.getByRole("button", { name: "Merge" }).waitFor();
  await keyboard.press("Control+s");
  const merged = "Result: both changes";
  await page.getByRole("textbox", { name: merged }).waitFor();
  await tabTo(page, merged);
  await keyboard.press("Control+f");
  await expectFocus(page, "Find");
  await keyboard.press("Escape");
  await expectFocus(page, merged);
  await keyboard.press("Control+End");
  await keyboard.type("0");
  await keyboard.press("Escape");
  await keyboard.press("Tab");
  await expectFocus(page, "Continue");
  await keyboard.press("Enter");
  await expectFocus(page, /^Message/);
  await awaitPlan(page);
  await keyboard.press("Enter");
  await expect.poll(() => env.muster.call("GET", item)).toBe("a: 2\nb: 1\nc: 1\nd: 1\ne: 10");
  browser.expectNoErrors();
});

test("the focus moves between the instance list and the instance panel", async () => {
  for (const id of ["cart-1", "cart-2", "cart-3"]) {
    const instance = { address: "10.0.0.1", port: 8080, ttlSeconds: 600 };
    await env.muster.call("PUT", `namespaces/shop/services/cart/instances/${id}`, instance);
  }
  const browser = await env.openWindow();
  const { page } = browser;
  const { keyboard } = page;
  await browser.go("/ns/shop/services/cart");
  await page.getByRole("row", { name: /cart-1/ }).waitFor();
  await tabTo(page, "cart-1");
  await keyboard.press("Enter");
  await expectFocus(page, "Instance cart-1");
  await keyboard.press("Escape");
  await expectFocus(page, "cart-1");
  await keyboard.press("Enter");
  await page.getByRole("button", { name: "Drain" }).waitFor();
  await tabTo(page, "Drain");
  await keyboard.press("Enter");
  await expectFocus(page, "Undo drain");
  browser.expectNoErrors();
});
