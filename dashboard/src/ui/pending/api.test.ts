import { afterEach, expect, test, vi } from "vitest";
import { publishOperation } from "./api";
import { NO_CONTENT } from "./content";

afterEach(() => void vi.unstubAllGlobals());

/** Previews a value for a new file, and returns the `content` of each dry run. */
async function preview(existingRevision: number | undefined) {
  const item = "cart-prod.yaml";
  const contents: unknown[] = [];
  vi.stubGlobal("fetch", async (request: Request) => {
    const { changes } = (await request.json()) as { changes: { content?: string }[] };
    contents.push(...changes.map(({ content }) => content));
    return Response.json({ steps: [{ name: item, base: existingRevision }] });
  });
  const cell = { app: "cart", profile: "prod", key: "a" };
  const values = [{ cell, key: "a", document: "*", value: "1" }];
  const drafts = [{ item, base: NO_CONTENT, values, mayStore: true }];
  const change = { namespace: "shop", drafts, message: "", omitted: [], version: 1 };
  await publishOperation(change).preview({ review: false, canary: undefined });
  return contents;
}

test("the values of a new file are planned on an empty text", async () => {
  expect(await preview(undefined)).toEqual([""]);
});

test("they are planned on the published text if a colleague has created the file", async () => {
  expect(await preview(9)).toEqual(["", undefined]);
});
