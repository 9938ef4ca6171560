import { afterEach, expect, test } from "vitest";
import { NO_CONTENT, type Content } from "./content";
import { conflictsOf, isOutdated, PendingChanges, type ValueEdit } from "./store";

const YAML = "application/yaml";
const A = { namespace: "shop", name: "a.yaml" };
const DB = { namespace: "shop", name: "db.yaml" };
const PUBLISHED: Content = {
  revision: 7,
  contentType: YAML,
  size: 5,
  text: "a: 1\n",
  lineBreak: "\n",
  isPlain: true,
};

const pending = new PendingChanges();
afterEach(() => pending.clear(sessionStorage));

function edit(profile: string, value: string, document = "*"): ValueEdit {
  return { cell: { app: "cart", profile, key: "a" }, key: "a", document, value };
}

function warnsOnUnload(): boolean {
  return !window.dispatchEvent(new Event("beforeunload", { cancelable: true }));
}

function reload(): void {
  pending.save(sessionStorage);
  pending.discard("shop");
  pending.restore(sessionStorage);
}

test("warns before unloading only while something is pending", () => {
  expect(warnsOnUnload()).toBe(false);
  pending.writeText(A, PUBLISHED, "a: 2\n", YAML);
  expect(warnsOnUnload()).toBe(true);
  pending.writeText(A, PUBLISHED, "a: 1\n", YAML);
  expect(pending.get("shop")).toBeUndefined();
  expect(warnsOnUnload()).toBe(false);
});

test("a value replaces the earlier edit of its cell or its definition", () => {
  pending.writeValue(DB, 7, edit("prod", "2"), false);
  pending.writeValue(A, 7, edit("prod", "3"), false);
  expect(pending.draft(DB)).toBeUndefined();
  pending.writeValue(A, 7, edit("dev", "4"), false);
  pending.writeValue(A, 7, edit("eu", "5", "eu"), false);
  expect(pending.draft(A)?.values.map(({ value }) => value)).toEqual(["4", "5"]);
});

test("edits of a file and of its values are independent, and survive a reload", () => {
  pending.writeValue(A, 7, edit("", "2"), false);
  pending.writeText(A, PUBLISHED, "b: 2\n", YAML);
  pending.setMessage("shop", "why");
  reload();
  expect(pending.get("shop")).toMatchObject({ message: "why", drafts: [{ text: "b: 2\n" }] });
  pending.writeText(A, PUBLISHED, "a: 1\n", YAML);
  expect(pending.draft(A)).toMatchObject({ values: [{ value: "2" }] });
  pending.undoValue("shop", edit("", "").cell);
  expect(pending.get("shop")).toBeUndefined();
});

test.each([
  ["a secret", () => pending.writeText(DB, { ...PUBLISHED, isPlain: false }, "hunter2", YAML)],
  ["a secret value", () => pending.writeValue(DB, 7, edit("", "hunter2"), true)],
  ["a new item, which may be a secret,", () => pending.writeText(DB, NO_CONTENT, "hunter2", YAML)],
])("the draft of %s is never stored, and a reload reports its loss", (_, write) => {
  pending.writeText(A, PUBLISHED, "a: 2\n", YAML);
  write();
  // A merge with a plain release keeps the secret text.
  pending.writeText(DB, PUBLISHED, "password: hunter2", YAML);
  pending.save(sessionStorage);
  expect(sessionStorage.getItem("muster.pending")).not.toContain("hunter2");
  reload();
  expect(pending.get("shop")).toMatchObject({ drafts: [{ item: A.name }], omitted: [DB.name] });
});

test("clearing removes the drafts from memory and storage", () => {
  pending.writeText(A, PUBLISHED, "a: 2\n", YAML);
  pending.save(sessionStorage);
  pending.clear(sessionStorage);
  expect(pending.get("shop")).toBeUndefined();
  expect(sessionStorage.length).toBe(0);
});

test("a change is kept for its owner only, also over a reload", () => {
  pending.setOwner("user:ann", sessionStorage);
  pending.writeText(A, PUBLISHED, "a: 2\n", YAML);
  pending.save(sessionStorage);
  const next = new PendingChanges();
  next.restore(sessionStorage);
  expect(next.owner()).toBe("user:ann");
  next.setOwner("user:ann", sessionStorage);
  expect(next.all()).toHaveLength(1);
  next.setOwner("token:ann", sessionStorage);
  expect(next.all()).toEqual([]);
});

test("a reload reports the loss of a change's only draft", () => {
  pending.writeValue(DB, 7, edit("", "hunter2"), true);
  reload();
  expect(pending.get("shop")).toMatchObject({ drafts: [], omitted: [DB.name] });
});

test("a value stays outdated when the text is edited on a newer release", () => {
  const outdated = (revision: number) =>
    pending.get("shop")?.drafts.map((draft) => isOutdated(draft, revision));
  pending.writeValue(A, 7, edit("", "2"), false);
  expect(outdated(7)).toEqual([false]);
  pending.writeText(A, { ...PUBLISHED, revision: 8 }, "b: 2\n", YAML);
  expect(outdated(8)).toEqual([true]);
  pending.undoValue("shop", edit("", "").cell);
  expect(outdated(8)).toEqual([false]);
});

test("an edit that is made during a publish remains pending", () => {
  pending.writeText(A, PUBLISHED, "a: 2\n", YAML);
  const submitted = pending.all();
  pending.update(A, { mayStore: false });
  pending.writeValue(DB, 7, edit("", "3"), false);
  for (const change of submitted) pending.discardSubmitted(change);
  expect(pending.get("shop")).toMatchObject({ drafts: [{ item: DB.name }] });
});

test("only the edit of a list's element conflicts with a newer release", () => {
  const port = { ...edit("prod", "81"), key: "servers[1].port" };
  pending.writeValue(A, 8, edit("", "2"), false);
  pending.writeValue(A, 7, port, false);
  const conflicts = (revision: number) =>
    pending.get("shop")?.drafts.flatMap((draft) => conflictsOf(draft, revision));
  expect(conflicts(7)).toEqual([]);
  expect(conflicts(8)).toEqual([port]);
});
