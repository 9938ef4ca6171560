import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LiveStream, type Liveness, type TreeEvent } from "./live";

/** A fake EventSource whose events the test emits. */
class FakeEventSource extends EventTarget {
  readyState = 1;
  onerror: (() => void) | null = null;

  constructor(readonly url: string) {
    super();
  }

  emit(kind: string, revision: number, path = "/a", last = true): void {
    const data = JSON.stringify({ path, revision });
    const lastEventId = last ? String(revision) : "";
    this.dispatchEvent(new MessageEvent(kind, { data, lastEventId }));
  }

  fail(closed: boolean): void {
    this.readyState = closed ? 2 : 0;
    this.onerror?.();
  }

  close(): void {
    this.readyState = 2;
  }
}

let sources: FakeEventSource[];
let delivered: TreeEvent[][];
let resets: number;
let liveness: Liveness[];
let stream: LiveStream;
let stop: () => void;

const newest = () => {
  const source = sources.at(-1);
  if (source === undefined) throw new Error("no EventSource was opened");
  return source;
};

beforeEach(async () => {
  vi.useFakeTimers();
  vi.stubGlobal("EventSource", { CLOSED: 2 });
  vi.stubGlobal(
    "fetch",
    vi.fn(() => Promise.resolve(new Response("{}", { headers: { "Muster-Revision": "7" } }))),
  );
  sources = [];
  delivered = [];
  resets = 0;
  liveness = [];
  stream = new LiveStream((url) => {
    sources.push(new FakeEventSource(url));
    return newest() as unknown as EventSource;
  });
  stop = stream.subscribe({
    changes: (events) => delivered.push([...events]),
    reset: () => resets++,
    liveness: (next) => liveness.push(next),
  });
  await vi.advanceTimersByTimeAsync(0);
});

afterEach(() => {
  stop();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("starts at the revision that the page has read", () => {
  expect(newest().url).toMatch(/tree\?recursive=true&from=7$/);
});

test("delivers the events of a revision together", async () => {
  newest().emit("created", 8, "/a", false);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(delivered).toEqual([]);
  newest().emit("changed", 8, "/b");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(delivered.map((events) => events.map((event) => event.path))).toEqual([["/a", "/b"]]);
});

test("resumes after a disconnect without repeating a partial revision", async () => {
  newest().emit("changed", 8);
  newest().emit("created", 9, "/half", false);
  newest().fail(false);
  expect(liveness.at(-1)?.live).toBe(false);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(newest().url).toContain("from=8");
  newest().emit("created", 9, "/half", false);
  newest().emit("created", 9, "/whole");
  await vi.advanceTimersByTimeAsync(1_000);
  expect(delivered.flat().map((event) => event.path)).toEqual(["/a", "/half", "/whole"]);
  expect(liveness.at(-1)?.live).toBe(true);
  expect(resets).toBe(0);
});

test("reconnects when no event arrives in time", async () => {
  newest().emit("bookmark", 8);
  await vi.advanceTimersByTimeAsync(34_000);
  expect(sources).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(4_000);
  expect(sources).toHaveLength(2);
});

test("resets when the revision is no longer available", async () => {
  newest().emit("bookmark", 8);
  newest().fail(true);
  expect(resets).toBe(1);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(newest().url).toContain("from=7");
});

test("disconnects in a hidden tab and resumes when it is visible", async () => {
  newest().emit("bookmark", 8);
  const hidden = vi.spyOn(document, "hidden", "get").mockReturnValue(true);
  document.dispatchEvent(new Event("visibilitychange"));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sources).toHaveLength(1);
  expect(newest().readyState).toBe(2);
  hidden.mockReturnValue(false);
  document.dispatchEvent(new Event("visibilitychange"));
  await vi.advanceTimersByTimeAsync(0);
  expect(sources).toHaveLength(2);
  expect(newest().url).toContain("from=8");
});

test("starts over when the address leads to another cluster", async () => {
  const serve = (cluster: string, revision: number) =>
    vi.stubGlobal("fetch", (_: Request, init: { headers: Headers }) => {
      const isOwn = (init.headers.get("Muster-Cluster") ?? cluster) === cluster;
      return Promise.resolve(
        new Response(isOwn ? "{}" : '{"code":"wrong-cluster"}', {
          status: isOwn ? 200 : 412,
          headers: { "Muster-Cluster": cluster, "Muster-Revision": String(revision) },
        }),
      );
    });
  serve("east", 8);
  newest().emit("bookmark", 8);
  newest().fail(false);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(resets).toBe(0);

  serve("west", 3);
  newest().fail(false);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(resets).toBe(1);
  expect(newest().url).toContain("from=3");
});

test.each([
  [
    "has no quorum",
    () => Promise.resolve(new Response("{}", { headers: { "Muster-Cut-Off": "true" } })),
  ],
  ["is unreachable", () => Promise.reject(new Error("offline"))],
  ["is down behind a proxy", () => Promise.resolve(new Response("", { status: 502 }))],
])("is not live while the node %s, although the stream is open", async (_, respond) => {
  const healthy = fetch;
  newest().emit("bookmark", 8);
  vi.stubGlobal("fetch", respond);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(liveness.map(({ live }) => live)).toEqual([true, false]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sources).toHaveLength(1);

  vi.stubGlobal("fetch", healthy);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(newest().url).toContain("from=8");
  newest().emit("bookmark", 8);
  expect(liveness.map(({ live }) => live)).toEqual([true, false, true]);
});

test("stays live if the node only limits the rate of requests", async () => {
  newest().emit("bookmark", 8);
  vi.stubGlobal("fetch", () => Promise.resolve(new Response("{}", { status: 429 })));
  await vi.advanceTimersByTimeAsync(10_000);
  expect(liveness).toEqual([{ live: true }]);
});

test("stays closed while the user may not watch", async () => {
  newest().fail(true);
  stream.permit(false);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(sources).toHaveLength(1);
  stream.permit(true);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(sources).toHaveLength(2);
});
