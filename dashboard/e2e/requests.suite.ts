import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import type { BrowserWindow } from "./browser";
import { allowHarm } from "./editing";
import { TestEnvironment } from "./environment";

const env = TestEnvironment.shared();

beforeAll(async () => {
  await env.muster.call("PUT", "namespaces/store");
  await env.muster.call("PUT", "namespaces/store/configs/limits.yaml", "max: 5\n");
  await env.muster.call("PUT", "namespaces/store/configs/banner.txt", "Hello\n");
  await env.muster.call("PUT", "namespaces/store/configs/pool.yaml", "size: 8\n");
  await requireApprovals(1);
});

/** Sets the number of approvals that the namespace requires. */
function requireApprovals(approvals: number): Promise<unknown> {
  return env.muster.call("PUT", "namespaces/store", { approvals });
}

function published(name: string): Promise<unknown> {
  return env.muster.call("GET", `namespaces/store/configs/${name}`);
}

/** Edits the item and opens the publish dialog. */
async function write(browser: BrowserWindow, name: string, text: string): Promise<void> {
  const { page } = browser;
  await browser.go(`/ns/store/configs/${name}`);
  await page.getByRole("textbox", { name: `Content of ${name}` }).click();
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
  await page.keyboard.press("Control+s");
  await page.getByText("store requires review").waitFor();
}

async function confirmDialog(page: Page, action: string): Promise<void> {
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("button", { name: action }).click();
  await dialog.waitFor({ state: "detached" });
}

/** Creates a change request, has another user approve it, and stays on its page. */
async function requestApproved(browser: BrowserWindow, name: string, text: string): Promise<void> {
  const { page } = browser;
  await write(browser, name, text);
  await page.getByLabel("Your name").fill("ann");
  await confirmDialog(page, "Request");
  await approve(page);
}

/** Approves the request on the page as another user. */
async function approve(page: Page): Promise<void> {
  await page.getByText("Not ready to publish").waitFor();
  const number = /\d+$/.exec(page.url())?.[0];
  const query = "action=approve&version=1&author=bob";
  await env.muster.call("POST", `namespaces/store/change-requests/${number}?${query}`);
  await page.getByText("approved by bob (unverified)").waitFor();
}

/** Schedules the request on the page for this many seconds from now. */
async function schedule(page: Page, seconds: number): Promise<void> {
  await page.getByRole("button", { name: /Schedule|Reschedule/ }).click();
  const at = new Date(Date.now() + seconds * 1_000);
  const local = new Date(at.getTime() - at.getTimezoneOffset() * 60_000);
  // A datetime-local field omits zero seconds.
  const text = local.toISOString().slice(0, 19).replace(/:00$/, "");
  await page.getByLabel("Publish at").fill(text);
  await confirmDialog(page, "Schedule");
}

test("a request gets a second item, and is published after another user approves it", async () => {
  const ann = await env.openWindow();
  await write(ann, "limits.yaml", "max: 9\n");
  await ann.page.getByLabel("Your name").fill("ann");
  await ann.page.getByLabel("Message").fill("the sale");
  await confirmDialog(ann.page, "Request");
  await ann.page.getByRole("heading", { name: "Change request 1" }).waitFor();
  await ann.page.getByRole("button", { name: "Correct" }).click();
  await ann.page.getByText("Correcting request 1 in store").waitFor();
  await write(ann, "banner.txt", "Sale!\n");
  await confirmDialog(ann.page, "Request");
  await ann.page.getByText("+Sale!").waitFor();
  await ann.page.getByText("Not ready to publish").waitFor();
  await ann.page.getByText("You cannot approve your own request").waitFor();
  expect(await ann.page.getByRole("button", { name: "Approve" }).count()).toBe(0);
  expect(await published("limits.yaml")).toContain("max: 5");

  const bob = await env.openWindow();
  await bob.go("/ns/store/change-requests");
  await bob.checkAccessibility("requests");
  await bob.page.getByRole("link", { name: "the sale" }).click();
  await bob.page.getByRole("button", { name: "Approve" }).click();
  await bob.page.getByLabel("Your name").fill("bob");
  await confirmDialog(bob.page, "Approve");

  await ann.page.getByText("approved by bob (unverified)").waitFor();
  await ann.checkMainView("request");
  await ann.page.getByRole("button", { name: "Publish", exact: true }).click();
  await ann.page.getByText("published", { exact: true }).waitFor();
  expect(await published("limits.yaml")).toContain("max: 9");
  expect(await published("banner.txt")).toContain("Sale!");
  ann.expectNoErrors();
  bob.expectNoErrors();
});

test("a request whose item has changed is rebased, and one can be withdrawn", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await write(browser, "limits.yaml", "max: 10\n");
  await page.getByLabel("Your name").fill("ann");
  await confirmDialog(page, "Request");
  await page.getByText("+max: 10").waitFor();
  await requireApprovals(0);
  await env.muster.call("PUT", "namespaces/store/configs/limits.yaml", "max: 7\n");
  await requireApprovals(1);
  await page.getByText("Rebase required").waitFor();
  await page.getByText("-max: 7").waitFor();
  await page.getByRole("button", { name: "Rebase" }).click();
  await allowHarm(page, "overwrite", "Rebase");
  await confirmDialog(page, "Rebase");
  await page.getByText("Rebase required").waitFor({ state: "detached" });
  await page.getByRole("button", { name: "Withdraw" }).click();
  await confirmDialog(page, "Withdraw");
  await page.getByText("withdrawn", { exact: true }).waitFor();
  browser.expectNoErrors();
});

test("a reviewer comments, withdraws an approval and rejects", async () => {
  const { number } = await env.muster.call("POST", "namespaces/store/change-requests?author=ann", {
    changes: [{ item: "limits.yaml", content: "max: 99" }],
  });
  const browser = await env.openWindow();
  const { page } = browser;
  const review = async (action: string, message: string) => {
    await page.getByRole("button", { name: action, exact: true }).click();
    await page.getByRole("textbox", { name: /Comment|Reason/ }).fill(message);
    await page.getByLabel("Your name").fill("bob");
    await confirmDialog(page, action);
  };
  await browser.go(`/ns/store/changes/${String(number)}`);
  await review("Comment", "Was this load-tested?");
  await review("Approve", "");
  await page.getByRole("button", { name: "Publish", exact: true }).waitFor();
  await review("Withdraw approval", "The load test failed.");
  await page.getByText("has 0 of 1 approvals").waitFor();
  await browser.checkAccessibility("request-comments");
  await review("Reject", "Too high.");
  await page.getByText("rejected", { exact: true }).waitFor();
  expect(await page.locator("li .muster-message").allTextContents()).toEqual([
    "Was this load-tested?",
    "The load test failed.",
    "Too high.",
  ]);
  expect(await page.getByRole("button", { name: "Approve" }).count()).toBe(0);
  browser.expectNoErrors();
});

test("a scheduled request is published on time", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await requestApproved(browser, "banner.txt", "Happy new year!\n");
  await schedule(page, 2 * 86_400);
  await page.getByText("scheduled", { exact: true }).waitFor();
  await page.getByText("scheduled for").waitFor();
  await browser.checkAccessibility("request-scheduled");
  expect(await published("banner.txt")).not.toContain("Happy");

  await schedule(page, 3);
  await page.getByText("published", { exact: true }).waitFor();
  expect(await published("banner.txt")).toContain("Happy");
  browser.expectNoErrors();
});

test("a request that misses its schedule shows the reason", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await requestApproved(browser, "banner.txt", "Sold out\n");
  await schedule(page, 10);
  await page.getByText("scheduled", { exact: true }).waitFor();
  await requireApprovals(2);
  await page.getByText("Scheduled publication failed").waitFor();
  await page.getByText("has 1 of 2 approvals").waitFor();
  await browser.checkAccessibility("request-missed");
  await browser.go("/");
  await page.getByText(/Change request \d+ in store missed its schedule/).waitFor();
  await page.getByRole("link", { name: /^Request/ }).click();
  await page.getByText("Scheduled publication failed").waitFor();
  expect(await published("banner.txt")).not.toContain("Sold out");
  await requireApprovals(1);
  browser.expectNoErrors();
});

test("an approved request starts a canary rollout", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await write(browser, "pool.yaml", "size: 16\n");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Roll out as a canary").check();
  const steps = dialog.getByLabel("Canary target");
  const labels = dialog.getByLabel("Label selector");
  await steps.fill("5:10m,25");
  await dialog.getByText("must end with 100").waitFor();
  await steps.fill("5:10m,100");
  await labels.fill("zone in a");
  await dialog.getByText("rollout.where' is invalid").waitFor();
  await browser.checkAccessibility("request-first");
  await labels.fill("zone=a");
  await page.getByLabel("Your name").fill("ann");
  await confirmDialog(page, "Request");

  await page.getByText("Canary steps: 5:10m,100").waitFor();
  await approve(page);
  await browser.checkAccessibility("request-rollout");
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await page.getByText("rolling out", { exact: true }).waitFor();
  expect(await published("pool.yaml")).toContain("size: 8");
  await page.getByRole("link", { name: "pool.yaml" }).click();
  await page.getByRole("tab", { name: /Rollout/ }).click();
  await page.getByText("Percentage of clients matching zone=a").waitFor();
  await page.getByRole("link", { name: /^change request \d/ }).waitFor();
  browser.expectNoErrors();
});

test("the namespace form sets required approvals and freeze windows", async () => {
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/namespaces");
  await page.getByRole("button", { name: "Edit store" }).click();
  await page.getByLabel("Required approvals").fill("2");
  await page.getByRole("button", { name: "Add freeze window" }).click();
  await page.getByLabel("From 1").fill("2090-12-20T00:00");
  await page.getByLabel("Until 1").fill("2091-01-02T00:00");
  await page.getByLabel("Reason 1").fill("end of the year");
  await browser.checkAccessibility("namespace-rule");
  await confirmDialog(page, "Save");
  await expect
    .poll(() => env.muster.call("GET", "namespaces/store"))
    .toMatchObject({ approvals: 2, freezes: [{ reason: "end of the year" }] });
  browser.expectNoErrors();
});
