import { afterEach, expect, expectTypeOf, test, vi } from "vitest";
import { API, apiUrl, call, get, getAll, getBytes, type Schemas } from "./http";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Simulates a server that accepts requests and never responds. */
function hang() {
  vi.useFakeTimers();
  vi.stubGlobal("fetch", (_: Request, { signal }: { signal: AbortSignal }) => {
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

test("a write waits longer, and then says that its outcome is unknown", async () => {
  hang();
  const settled = vi.fn();
  call("PUT", "namespaces/{namespace}", { path: { namespace: "shop" } }).then(settled, settled);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(settled).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(String(settled.mock.lastCall)).toContain("may still carry out");
});

test("an ETag weakened by a proxy yields its revision", async () => {
  const sent: (string | null)[] = [];
  vi.stubGlobal("fetch", (_: Request, { headers }: { headers: Headers }) => {
    sent.push(headers.get("If-Match"));
    return Promise.resolve(new Response("{}", { headers: { ETag: 'W/"42"' } }));
  });
  const node = { path: { path: "a" } };
  const { etag } = await call("GET", "tree/{path}", node);
  await call("PUT", "tree/{path}", { ...node, body: "", ifRevision: etag });
  expect(sent).toEqual([null, '"42"']);
});

/** Answers every request with an empty body, and returns the list of requests. */
function record(): Request[] {
  const requests: Request[] = [];
  vi.stubGlobal("fetch", (request: Request) => {
    requests.push(request);
    return Promise.resolve(new Response("", { headers: { "Content-Length": "0" } }));
  });
  return requests;
}

test("only hierarchical names keep their slashes", () => {
  const name = "a/b %?#{id}$&";
  const encoded = "b%20%25%3F%23%7Bid%7D%24%26";
  expect(
    apiUrl("GET", "namespaces/{namespace}/configs/{item}", {
      path: { namespace: name, item: name },
    }),
  ).toBe(`${API.href}namespaces/a%2F${encoded}/configs/a/${encoded}`);
});

test("omits empty query parameters and sends a user's text unchanged", async () => {
  const requests = record();
  await call("PUT", "tree/{path}", {
    path: { path: "a" },
    query: { parents: false, session: "", container: undefined },
    userQuery: { ttlSeconds: "1e3" },
    headers: { "Content-Type": "text/plain" },
    body: '"é"\n',
  });
  expect(requests[0]?.url).toBe(`${API.href}tree/a?parents=false&ttlSeconds=1e3`);
  expect(requests[0]?.headers.get("Content-Type")).toBe("text/plain");
  expect(await requests[0]?.text()).toBe('"é"\n');
});

test("reads an empty body as no bytes", async () => {
  record();
  expect((await getBytes("tree/{path}", { path: { path: "a" } })).data).toEqual(new Uint8Array());
});

/** Never runs: `tsc` fails if one of the marked calls compiles. */
export async function checkTypes() {
  expectTypeOf(await get("cluster")).toEqualTypeOf<Schemas["ClusterStatus"]>();
  // @ts-expect-error -- unknown route
  await get("clusters");
  // @ts-expect-error -- unknown method
  await call("DELETE", "cluster");
  // @ts-expect-error -- missing path parameter
  await get("sessions/{id}");
  // @ts-expect-error -- unknown query parameter
  await get("sessions", { query: { limit: 1, limits: 1 } });
  // @ts-expect-error -- missing body
  await call("PUT", "cluster/settings");
  // @ts-expect-error -- wrong type in the body
  await call("PUT", "cluster/settings", { body: { dataBudgetBytes: "1" } });
  // @ts-expect-error -- unknown field of the page
  await getAll("sessions", "items", { max: 1 });
}
