import { Blob } from "node:buffer";
import { afterEach, expect, test, vi } from "vitest";
import { dryRun } from "./api";

afterEach(() => vi.unstubAllGlobals());

/** Uses a Blob, because jsdom's File cannot be read. */
function importOf(content: string) {
  const file = Object.assign(new Blob([content]), { name: "items.zip" }) as unknown as File;
  return { namespace: "shop", path: "namespaces/shop/import", query: {}, file };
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
