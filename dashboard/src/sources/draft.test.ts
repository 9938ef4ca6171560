import { expect, test } from "vitest";
import { bodyOf, draftOf, repositoryOf } from "./draft";

const HTTPS = { ...draftOf(null), url: "https://git.example.com/a.git" };

test("an empty credential is sent only to remove the stored one", () => {
  expect(bodyOf(HTTPS)).not.toHaveProperty("token");
  expect(bodyOf(HTTPS)).not.toHaveProperty("webhookSecret");
  expect(bodyOf({ ...HTTPS, removesToken: true, removesWebhookSecret: true })).toMatchObject({
    token: "",
    webhookSecret: "",
  });
});

test("a save keeps the rollout options that the form lacks", () => {
  const storedRollout = { steps: "5:1m,100", bake: "1h", requests: "ignore" } as const;
  expect(bodyOf({ ...HTTPS, storedRollout, steps: "9:1m,100" }).rollout).toMatchObject({
    ...storedRollout,
    steps: "9:1m,100",
  });
});

test("a token that was typed for another URL is not sent", () => {
  const body = bodyOf({ ...HTTPS, url: "git@example.com:a.git", token: "t", sshKey: "k" });
  expect(body).not.toHaveProperty("token");
  expect(body.sshKey).toBe("k");
});

test("patterns are split, and each repository sends only its own token", () => {
  const pay = { ...repositoryOf(null), url: HTTPS.url, name: "pay", patterns: " pay*  cart/prod" };
  const body = bodyOf({ ...HTTPS, token: "t", exclude: "a b.md\n\n/c", repositories: [pay] });
  expect(body.exclude).toEqual(["a b.md", "/c"]);
  expect(body.repositories?.[0]?.patterns).toEqual(["pay*", "cart/prod"]);
  expect(body.repositories?.[0]).not.toHaveProperty("token");
});
