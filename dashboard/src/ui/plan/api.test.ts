import { Blob, File } from "node:buffer";
import { afterEach, expect, test, vi } from "vitest";
import { dryRun, transferOperation, type PlanRequest } from "./api";

afterEach(() => vi.unstubAllGlobals());

/** Uses Node's File, because jsdom's cannot be read. */
function importOf(content: string): PlanRequest {
  vi.stubGlobal("Blob", Blob);
  vi.stubGlobal("File", File);
  const body = new globalThis.File([content], "items.zip");
  return { route: "namespaces/{namespace}/import", path: { namespace: "shop" }, body };
}

test("rejects a file that is neither zip nor JSON without sending it", async () => {
  const send = vi.fn(() => Promise.resolve(new Response("{}")));
  vi.stubGlobal("fetch", send);
  await expect(dryRun(importOf("\0\0damaged"))).rejects.toThrow("neither a zip archive nor JSON");
  expect(send).not.toHaveBeenCalled();
  await dryRun(importOf("PK\u0003\u0004"));
  await dryRun(importOf('\n[{"key": "a"}]'));
  expect(send).toHaveBeenCalledTimes(2);
});

test("a rollback is applied only on the condition of its preview", async () => {
  const send = vi.fn((_: Request, { headers }: { headers: Headers }) =>
    Promise.resolve(
      Response.json(
        {},
        { status: headers.get("If-Match") === '"7"' ? 412 : 200, headers: { ETag: '"7"' } },
      ),
    ),
  );
  vi.stubGlobal("fetch", send);
  const preview = await transferOperation({
    route: "namespaces/{namespace}/rollback",
    path: { namespace: "shop" },
  }).preview({ review: false, canary: undefined });
  await expect(preview.apply("")).rejects.toMatchObject({ status: 412 });
});
