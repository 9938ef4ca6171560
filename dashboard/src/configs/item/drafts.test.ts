import { expect, test } from "vitest";
import { NO_CONTENT, type Content } from "./content";
import { Drafts } from "./drafts";

const YAML = "application/yaml";
const PUBLISHED: Content = {
  revision: 7,
  contentType: YAML,
  size: 5,
  text: "a: 1\n",
  lineBreak: "\n",
  isPlain: true,
};

function warnsOnUnload(): boolean {
  return !window.dispatchEvent(new Event("beforeunload", { cancelable: true }));
}

test("warns before unloading only while a draft exists", () => {
  const drafts = new Drafts();
  expect(warnsOnUnload()).toBe(false);
  drafts.write("shop/a.yaml", PUBLISHED, "a: 2\n", YAML);
  expect(warnsOnUnload()).toBe(true);
  drafts.write("shop/a.yaml", PUBLISHED, "a: 1\n", YAML);
  expect(drafts.get("shop/a.yaml")).toBeUndefined();
  expect(warnsOnUnload()).toBe(false);
});

test("editing a draft clears its validation errors and keeps its message", () => {
  const drafts = new Drafts();
  drafts.write("new", NO_CONTENT, "a: [", YAML);
  drafts.update("new", { message: "why", refused: [{ message: "no end" }] });
  drafts.write("new", NO_CONTENT, "a: []", YAML);
  expect(drafts.get("new")).toMatchObject({ text: "a: []", message: "why" });
  expect(drafts.get("new")?.refused).toBeUndefined();
  drafts.drop("new");
});

test("drafts survive a reload", () => {
  const before = new Drafts();
  before.write("shop/a.yaml", PUBLISHED, "a: 2\n", YAML);
  before.update("shop/a.yaml", { message: "why" });
  before.save(sessionStorage);

  const after = new Drafts();
  after.restore(sessionStorage);
  expect(after.get("shop/a.yaml")).toMatchObject({ text: "a: 2\n", message: "why" });
  after.drop("shop/a.yaml");
  after.save(sessionStorage);
  const last = new Drafts();
  last.restore(sessionStorage);
  expect(last.get("shop/a.yaml")).toBeUndefined();
});

test.each([
  ["a secret", { ...PUBLISHED, isPlain: false }],
  ["a new item, which may become a secret,", NO_CONTENT],
])("the draft of %s is never stored", (_, base) => {
  const drafts = new Drafts();
  drafts.write("shop/db.yaml", base, "password: hunter2", YAML);
  // A merge with a plain release keeps the secret text.
  drafts.write("shop/db.yaml", PUBLISHED, "password: hunter2", YAML);
  drafts.save(sessionStorage);
  expect(sessionStorage.length).toBe(0);
  drafts.drop("shop/db.yaml");
});

test("a secret that an older version has stored is removed", () => {
  sessionStorage.setItem("muster.drafts", JSON.stringify([["shop/db.yaml", { text: "hunter2" }]]));
  const drafts = new Drafts();
  drafts.restore(sessionStorage);
  expect(sessionStorage.length).toBe(0);
  drafts.drop("shop/db.yaml");
});

test("clearing removes the drafts from memory and storage", () => {
  const drafts = new Drafts();
  drafts.write("shop/a.yaml", PUBLISHED, "a: 2\n", YAML);
  drafts.save(sessionStorage);
  drafts.clear(sessionStorage);
  expect(drafts.get("shop/a.yaml")).toBeUndefined();
  expect(sessionStorage.length).toBe(0);
});
