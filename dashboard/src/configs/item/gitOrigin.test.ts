import { expect, test } from "vitest";
import { gitNoticeOf } from "./gitOrigin";

const SOURCE = {
  url: "git://host/config.git",
  ref: "main",
  folder: "prod",
  into: "git",
  exclude: [],
  repositories: [],
  drift: [
    { item: "git/added.yml", change: "added" as const },
    { item: "git/deleted.yml", change: "deleted" as const },
  ],
};

function notice(name: string, exists = true, isSecret = false) {
  return gitNoticeOf(SOURCE, { name, exists, isSecret });
}

test("names the file of an item in the mirrored folder, and ignores other items", () => {
  expect(notice("git/cart.yml")?.text).toContain("prod/cart.yml on main of git://host/config.git");
  expect(notice("github/cart.yml")).toBeUndefined();
});

test("names the repository of an item in the folder of a further one", () => {
  const pay = { name: "pay", url: "git://host/pay.git", ref: "v1", folder: "", exclude: [] };
  const source = { ...SOURCE, into: "", repositories: [pay] };
  const item = { name: "@pay/pay.yml", exists: true, isSecret: false };
  expect(gitNoticeOf(source, item)?.text).toContain("mirrors pay.yml on v1 of git://host/pay.git");
});

test("tells whether the next commit overwrites or deletes the item", () => {
  expect(notice("git/cart.yml")?.text).toContain("overwrites");
  expect(notice("git/deleted.yml", false)?.text).toContain("overwrites");
  expect(notice("git/added.yml")?.text).toContain("deletes");
  expect(notice("git/new.yml", false)?.text).toContain("deletes");
  expect(notice("git/key.pem", true, true)?.text).toContain("if there is a file");
});
