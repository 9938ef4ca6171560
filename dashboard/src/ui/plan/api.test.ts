import { Blob, File } from "node:buffer";
import { afterEach, expect, test, vi } from "vitest";
import { dryRun, type PlanRequest } from "./api";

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
