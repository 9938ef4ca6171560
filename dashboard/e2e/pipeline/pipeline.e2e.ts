import { expect, test } from "vitest";
import { confirmDialog } from "../editing";
import { TestEnvironment } from "../environment";
import { startGitServer, startGreeter, startReceiver } from "./programs";

const env = TestEnvironment.create(
  3,
  "-Dmuster.outbound.allow=127.0.0.0/8",
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);
const ITEM = "greeter.yaml";
const ROLLOUT = `namespaces/shop/rollouts/${ITEM}`;

test("a pushed commit is announced, approved and rolled out, although the leader dies", async () => {
  const { muster } = env;
  const leaderName = async () => (await muster.call("GET", "cluster")).leader;
  // The browser and this test use the first node, so another one has to be the leader.
  if ((await leaderName()) === "n1") await muster.call("POST", "cluster/leader?to=n2");
  await expect.poll(leaderName).toMatch(/n2|n3/);
  const leader = muster.node((await leaderName()) === "n2" ? 1 : 2);
  const servers = [...new Set([leader, ...muster.nodes])].map(({ url }) => url);

  const [repository, receiver] = await Promise.all([startGitServer(), startReceiver()]);
  await repository.push(ITEM, "greeting: Hello\n", "Greet");
  await muster.call("PUT", "namespaces/shop", { appNamedLayers: true });
  await muster.call("PUT", `namespaces/shop/configs/${ITEM}`, "greeting: Hello\n");
  await muster.call("PUT", "namespaces/shop", { approvals: 1 });
  const { url, secret, events } = receiver;
  await muster.call("PUT", "namespaces/shop/webhooks/chat", { url, secret });
  await muster.call("PUT", "namespaces/shop/source", {
    url: repository.url,
    ref: "main",
    intervalSeconds: 1,
    rollout: { steps: "10:10s,100", where: "zone=a" },
  });
  const canary = startGreeter("a-1", "a", servers);
  const stable = startGreeter("b-1", "b", servers);
  await expect.poll(() => [canary, stable]).toEqual([["Hello"], ["Hello"]]);
  const browser = await env.openWindow();
  const { page } = browser;
  await browser.go("/inbox");

  const commit = await repository.push(ITEM, "greeting: Welcome\n", "Be more welcoming");
  const received = (type: string) => events.find((event) => event.type === type)?.data;
  await expect
    .poll(() => received("review.opened"))
    .toMatchObject({ namespace: "shop", request: 1 });

  await page.getByRole("link", { name: /Be more welcoming/ }).click();
  await page.getByRole("row", { name: "greeting Hello Welcome" }).waitFor();
  await page.getByRole("list", { name: "Instances of greeter" }).getByText("b-1").waitFor();
  await page.getByRole("button", { name: "Approve" }).click();
  await page.getByLabel("Your name").fill("bob");
  await confirmDialog(page, "Approve");
  expect([canary, stable]).toEqual([["Hello"], ["Hello"]]);
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  // Holds the canary at its first step, however slow the machine is.
  await expect.poll(() => muster.call("POST", `${ROLLOUT}?state=paused`)).toBeDefined();

  await expect.poll(() => canary).toEqual(["Hello", "Welcome (canary)"]);

  await leader.kill();
  await expect.poll(leaderName).toMatch(new RegExp(`^(?!${leader.name})n`));
  expect(stable).toEqual(["Hello"]);
  await expect.poll(() => muster.call("POST", `${ROLLOUT}?state=running`)).toBeDefined();
  await expect.poll(() => stable, { timeout: 60_000 }).toEqual(["Hello", "Welcome"]);
  await expect.poll(() => canary).toEqual(["Hello", "Welcome (canary)", "Welcome"]);
  await expect.poll(() => received("config.published")).toBeDefined();
  for (const node of muster.nodes.filter((each) => each !== leader)) {
    const application = async (): Promise<unknown> =>
      (await fetch(`${node.url}/api/v1/namespaces/shop/applications/greeter`)).json();
    await expect.poll(application).toMatchObject({
      status: "current",
      processes: expect.arrayContaining([
        expect.objectContaining({ client: "a-1", instance: "a-1" }),
        expect.objectContaining({ client: "b-1", instance: "b-1" }),
      ]) as unknown,
    });
  }

  await browser.go(`/ns/shop/configs/${ITEM}?tab=history`);
  await page.getByText(commit.slice(0, 7)).first().waitFor();
  browser.expectNoErrors();
}, 240_000);
