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
