import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestEnvironment } from "../environment";
import { FormFiller } from "./FormFiller";
import { ACTIONS, creators, editors, type Change, type Editor, type Stored } from "./table";

const env = TestEnvironment.create(
  1,
  "-Dmuster.outbound.allow=127.0.0.1/32",
  `-Dmuster.secrets.keys=a:${Buffer.alloc(32, 7).toString("base64")}`,
);

const peer = createServer((_, response) => response.writeHead(404).end());
await once(peer.listen(0, "127.0.0.1"), "listening");
afterAll(() => peer.close().closeAllConnections());
const EDITORS = editors(peer.address() as AddressInfo);
const CREATORS = creators(peer.address() as AddressInfo);

beforeAll(async () => {
  for (const namespace of ["shop", "git", "hooks", "bridged", "standby"]) {
    await env.muster.call("PUT", `namespaces/${namespace}`);
  }
  await env.muster.call("PUT", "namespaces/shop/configs/cart.yaml", "pool: 1\n");
  for (const service of ["cart", "till"]) {
    const instance = { address: "127.0.0.1", port: 80, version: "1", ephemeral: false };
    await env.muster.call("PUT", `namespaces/shop/services/${service}/instances/a`, instance);
  }
});

async function readSettings({ resource, settings = (all) => all }: Editor): Promise<Stored> {
  const stored = await env.muster.call("GET", resource);
  return settings({ ...stored, revision: undefined, modified: undefined });
}

/** Makes a change and takes it back. After each, the API and the open form must show the result. */
async function changeAndRestore(editor: Editor, form: FormFiller, change: Change): Promise<void> {
  const [entries, stored, { undo, nested = [] } = {}] = change;
  const name = Object.keys(entries).join(", ");
  const before = { stored: await readSettings(editor), shown: await form.values() };

  const restoring = await form.enter(entries);
  await form.submit();
  expect(await readSettings(editor), name).toMatchObject(stored);
  await expect.poll(() => form.open(), { message: name }).not.toEqual(before.shown);
  // A change with its own way back has a button, or a credential that no form shows again.
  if (undo === undefined) expect(await form.values(), name).toMatchObject(entries);

  for (const each of nested) await changeAndRestore(editor, form, each);

  await form.enter(undo ?? restoring);
  await form.submit();
  expect(await readSettings(editor), `${name}, restored`).toEqual(before.stored);
  await expect.poll(() => form.open(), { message: `${name}, restored` }).toEqual(before.shown);
}

function expectAllFieldsChanged(form: FormFiller, except: RegExp | undefined): void {
  const missing = form.unchangedFields.filter((label) => !except?.test(label));
  expect(missing, "fields that table.ts lacks").toEqual([]);
}

test.for(EDITORS)("$file saves each field, and returns it to its default", async (editor) => {
  if (editor.initial !== undefined) await env.muster.call("PUT", editor.resource, editor.initial);
  const browser = await env.openWindow();
  await browser.page.emulateMedia({ reducedMotion: "reduce" });
  await browser.go(editor.address);
  const form = new FormFiller(browser.page, editor);
  await form.open();
  for (const change of editor.changes) await changeAndRestore(editor, form, change);
  expectAllFieldsChanged(form, editor.except);
  browser.expectNoErrors();
});

test.for(CREATORS)("$opener stores each field", async (creator) => {
  const browser = await env.openWindow();
  await browser.page.emulateMedia({ reducedMotion: "reduce" });
  const form = new FormFiller(browser.page, creator);
  for (const [entries, resource, stored] of creator.creations) {
    await browser.go(creator.address);
    await form.open();
    await form.enter(entries);
    await form.submit();
    expect(await env.muster.call("GET", resource), resource).toMatchObject(stored);
  }
  expectAllFieldsChanged(form, creator.except);
  browser.expectNoErrors();
});

test("the table names every form that has fields", () => {
  const cwd = resolve(import.meta.dirname, "../../src");
  const forms = globSync("**/*.tsx", { cwd }).filter((file) => {
    const code = readFileSync(resolve(cwd, file), "utf8");
    const hasField = /<(TextInput|TextArea|FormSelect|Checkbox|Code|\w+Fields?)\b/.test(code);
    return hasField && /<Form(Dialog)?\b/.test(code);
  });
  const named = [...EDITORS, ...CREATORS].map(({ file }) => file).concat(ACTIONS);
  expect(forms.filter((file) => !named.includes(file))).toEqual([]);
});
