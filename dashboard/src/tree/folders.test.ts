import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ApiProblem, type Schemas } from "../api/http";
import { Folders } from "./folders";
import { rowsOf } from "./rows";

const PAGE_SIZE = 3;
let names: string[];
let cursors: (string | undefined)[];
let folders: Folders;

function summary(name: string): Schemas["NodeSummary"] {
  return { name, kind: "persistent", modifiedRevision: 1, version: 0, bytes: 0, children: 0 };
}

function load(path: string, cursor: string | undefined): Promise<Schemas["NodeChildren"]> {
  cursors.push(cursor);
  const rest = names.filter((name) => cursor === undefined || name > cursor);
  const children = rest.slice(0, PAGE_SIZE).map(summary);
  const next = rest.length > PAGE_SIZE ? { next: children.at(-1)?.name ?? "" } : {};
  return Promise.resolve({ path, children, total: names.length, ...next });
}

function rowNames(selected = "/"): string[] {
  return rowsOf(folders.snapshot(), selected).map((row) => (row.kind === "more" ? "…" : row.name));
}

function emit(kind: "created" | "deleted", ...changed: string[]) {
  folders.applyEvents(changed.map((name) => ({ kind, path: `/${name}`, revision: 9 })));
  return vi.advanceTimersByTimeAsync(1_000);
}

beforeEach(async () => {
  vi.useFakeTimers();
  names = ["b", "d", "f", "h", "j", "l", "n"];
  cursors = [];
  folders = new Folders(load);
  await folders.loadMore("/");
  await folders.loadMore("/");
  cursors = [];
});

afterEach(() => vi.useRealTimers());

test("children are loaded page by page", async () => {
  expect(rowNames()).toEqual(["b", "d", "f", "h", "j", "l", "…"]);
  await folders.loadMore("/");
  expect(rowNames()).toEqual(["b", "d", "f", "h", "j", "l", "n"]);
});

test("a new child reloads only its page and displaces no sibling", async () => {
  names = ["a", "b", "c", "d", "f", "h", "j", "l", "n"];
  await emit("created", "a", "c");
  expect(rowNames()).toEqual(["a", "b", "c", "d", "f", "h", "j", "l", "…"]);
  expect(cursors).toEqual([undefined, "c"]);
});

test("removes a deleted child, and ignores one beyond the loaded pages", async () => {
  names = ["b", "f", "h", "j", "l", "n", "z"];
  await emit("deleted", "d");
  expect(rowNames()).toEqual(["b", "f", "h", "j", "l", "…"]);
  cursors = [];
  await emit("created", "z");
  expect(cursors).toEqual([]);
});

test("shows the selected node before its siblings are loaded", () => {
  expect(rowNames("/n")).toEqual(["b", "d", "f", "h", "j", "l", "…", "n"]);
  expect(rowNames("/d")).toEqual(["b", "d", "f", "h", "j", "l", "…"]);
});

test.each(["retry", "reset"] as const)(
  "%s loads a folder that failed in an outage",
  async (how) => {
    const unreachable = new ApiProblem(0, "unreachable", "");
    folders = new Folders(vi.fn(load).mockRejectedValueOnce(unreachable));
    await folders.loadMore("/");
    expect(folders.snapshot().folders.get("/")?.problem).toBe(unreachable);
    folders[how]();
    await vi.advanceTimersByTimeAsync(1_000);
    expect(rowNames()).toEqual(["b", "d", "f", "…"]);
    expect(folders.snapshot().folders.get("/")?.problem).toBeUndefined();
  },
);

test("a retry leaves the loaded folders alone", async () => {
  folders.retry();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(cursors).toEqual([]);
});
