import { expect, test } from "vitest";
import { formatsOf, hexOf, prettyJson } from "./content";

const bytes = (text: string) => new TextEncoder().encode(text);

test("JSON is indented, and its numbers stay as they are written", () => {
  expect(prettyJson('{"id":9007199254740993,"tags":["a:b, {c}"],"none":{},"all":[]}')).toBe(
    '{\n  "id": 9007199254740993,\n  "tags": [\n    "a:b, {c}"\n  ],\n  "none": {},\n  "all": []\n}',
  );
  expect(prettyJson("at 3")).toBeUndefined();
});

test("offers the formats that fit the data", () => {
  expect(formatsOf(bytes('{"a":1}'))).toEqual(["json", "text", "hex"]);
  expect(formatsOf(bytes("größer"))).toEqual(["text", "hex"]);
  expect(formatsOf(Uint8Array.of(0xff, 0x00))).toEqual(["hex"]);
  expect(formatsOf(Uint8Array.of(0x00, 0x01))).toEqual(["hex"]);
});

test("a hex dump shows offsets and printable characters", () => {
  expect(hexOf(bytes("at 3\n"))).toBe(`000000  61 74 20 33 0a${" ".repeat(33)}  at 3.`);
});
