import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Schemas } from "../api/http";
import { Folders } from "./folders";
import { rowsOf } from "./rows";

const PAGE = 3;
let names: string[];
let asked: (string | undefined)[];
let folders: Folders;

function line(name: string): Schemas["NodeSummary"] {
  return { name, kind: "persistent", modifiedRevision: 1, version: 0, bytes: 0, children: 0 };
}

function load(path: string, cursor: string | undefined): Promise<Schemas["NodeChildren"]> {
  asked.push(cursor);
  const rest = names.filter((name) => cursor === undefined || name > cursor);
  const children = rest.slice(0, PAGE).map(line);
  const next = rest.length > PAGE ? { next: children.at(-1)?.name ?? "" } : {};
  return Promise.resolve({ path, children, total: names.length, ...next });
}

function shown(selected = "/"): string[] {
  return rowsOf(folders.snapshot(), selected).map((row) => (row.kind === "more" ? "…" : row.name));
}

function happened(kind: "created" | "deleted", ...changed: string[]) {
  folders.changed(changed.map((name) => ({ kind, path: `/${name}`, revision: 9 })));
  return vi.advanceTimersByTimeAsync(1_000);
}

beforeEach(async () => {
  vi.useFakeTimers();
  names = ["b", "d", "f", "h", "j", "l", "n"];
  asked = [];
  folders = new Folders(load);
  await folders.more("/");
  await folders.more("/");
  asked = [];
});

afterEach(() => vi.useRealTimers());

test("children are loaded page by page", async () => {
  expect(shown()).toEqual(["b", "d", "f", "h", "j", "l", "…"]);
  await folders.more("/");
  expect(shown()).toEqual(["b", "d", "f", "h", "j", "l", "n"]);
});

test("a new child reloads only its page and displaces no sibling", async () => {
  names = ["a", "b", "c", "d", "f", "h", "j", "l", "n"];
  await happened("created", "a", "c");
  expect(shown()).toEqual(["a", "b", "c", "d", "f", "h", "j", "l", "…"]);
  expect(asked).toEqual([undefined, "c"]);
});

test("removes a deleted child, and ignores one beyond the loaded pages", async () => {
  names = ["b", "f", "h", "j", "l", "n", "z"];
  await happened("deleted", "d");
  expect(shown()).toEqual(["b", "f", "h", "j", "l", "…"]);
  asked = [];
  await happened("created", "z");
  expect(asked).toEqual([]);
});

test("shows the selected node before its siblings are loaded", () => {
  expect(shown("/n")).toEqual(["b", "d", "f", "h", "j", "l", "…", "n"]);
  expect(shown("/d")).toEqual(["b", "d", "f", "h", "j", "l", "…"]);
});
