import { afterEach, expect, test, vi } from "vitest";
import { call } from "./http";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Simulates a server that accepts requests and never responds. */
function hang() {
  vi.useFakeTimers();
  vi.stubGlobal("fetch", (_: URL, { signal }: { signal: AbortSignal }) => {
    return new Promise((_, fail) =>
      signal.addEventListener("abort", () => fail(new Error("aborted"))),
    );
  });
}

test("a read that times out fails as unreachable", async () => {
  hang();
  const rejection = expect(call("GET", "cluster", { timeoutMillis: 5_000 })).rejects.toMatchObject({
    status: 0,
    code: "unreachable",
  });
  await vi.advanceTimersByTimeAsync(5_000);
  await rejection;
});

test("a write has no timeout", async () => {
  hang();
  const settled = vi.fn();
  call("PUT", "namespaces/shop").then(settled, settled);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(settled).not.toHaveBeenCalled();
});

test("an ETag weakened by a proxy yields its revision and a strong If-Match", async () => {
  const sent: (string | null)[] = [];
  vi.stubGlobal("fetch", (_: URL, { headers }: { headers: Headers }) => {
    sent.push(headers.get("If-Match"));
    return Promise.resolve(new Response("{}", { headers: { ETag: 'W/"42"' } }));
  });
  const { etag, headers } = await call("GET", "tree/a");
  await call("PUT", "tree/a", { ifRevision: etag });
  await call("PUT", "tree/a", { headers: { "If-Match": headers.get("ETag") ?? "" } });
  expect(sent).toEqual([null, '"42"', '"42"']);
});
