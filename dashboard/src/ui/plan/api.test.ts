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

test("a rollback is not applied if it has gained a warning since its preview", async () => {
  const warnings: string[] = [];
  const steps = [{ name: "a.yaml", base: 7 }];
  vi.stubGlobal("fetch", () => Promise.resolve(Response.json({ steps, warnings })));
  const preview = await transferOperation({
    route: "namespaces/{namespace}/rollback",
    path: { namespace: "shop" },
  }).preview({ review: false, canary: undefined });
  warnings.push("The rollout of a.yaml is aborted.");
  await expect(preview.apply("")).rejects.toMatchObject({ status: 412 });
});
