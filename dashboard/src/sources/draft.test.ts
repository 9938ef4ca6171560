import { expect, test } from "vitest";
import { bodyOf, draftOf } from "./draft";

const KEEP = { token: false, webhookSecret: false };
const HTTPS = { ...draftOf(null), url: "https://git.example.com/a.git" };

test("an empty credential is sent only to remove the stored one", () => {
  expect(bodyOf(HTTPS, KEEP)).not.toHaveProperty("token");
  expect(bodyOf(HTTPS, KEEP)).not.toHaveProperty("webhookSecret");
  expect(bodyOf(HTTPS, { token: true, webhookSecret: true })).toMatchObject({
    token: "",
    webhookSecret: "",
  });
});

test("a token that was typed for another URL is not sent", () => {
  const body = bodyOf({ ...HTTPS, url: "git@example.com:a.git", token: "t", sshKey: "k" }, KEEP);
  expect(body).not.toHaveProperty("token");
  expect(body.sshKey).toBe("k");
});
