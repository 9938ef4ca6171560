import { expect, test } from "vitest";
import { decode, decodeItem, encode } from "./content";

const bytesOf = (text: string) => new TextEncoder().encode(text);

test("preserves CRLF line endings", () => {
  const { text = "", lineBreak } = decode(bytesOf("a=1\r\nb=2\r\n"));
  expect(text).toBe("a=1\nb=2\n");
  expect(encode(`${text}c=3\n`, lineBreak)).toBe("a=1\r\nb=2\r\nc=3\r\n");
});

test("an item in another charset is edited as UTF-8", () => {
  expect(decodeItem(new Uint8Array([0x4b, 0xf6]), "text/plain; charset=ISO-8859-1")).toMatchObject({
    text: "Kö",
    contentType: "text/plain; charset=utf-8",
  });
  expect(decodeItem(bytesOf("Kö"), "text/plain;charset=UTF-8")).toMatchObject({
    text: "Kö",
    contentType: "text/plain;charset=UTF-8",
  });
});

test("preserves mixed line endings", () => {
  for (const mixed of ["a=1\r\nb=2\nc=3\r\n", "a=1\rb=2\r\n"]) {
    const { text = "", lineBreak } = decode(bytesOf(mixed));
    expect(encode(text, lineBreak)).toBe(mixed);
  }
});

test("does not decode binary content", () => {
  expect(decode(new Uint8Array([0x50, 0x4b, 0xff, 0xfe])).text).toBeUndefined();
  expect(decode(bytesOf("a\0b")).text).toBeUndefined();
});

test.each([
  ["ISO-8859-1", [0xef, 0xbb, 0xbf, 0xc3, 0xb6]],
  ["UTF-16", [0xfe, 0xff, 0x00, 0xf6]],
  ["UTF-16", [0xff, 0xfe, 0xf6, 0x00]],
])("a byte order mark counts as on the server, with %s declared", (charset, bytes) => {
  expect(decodeItem(new Uint8Array(bytes), `text/plain; charset=${charset}`).text).toBe("\uFEFFö");
});
