/** The largest content that the editor opens, in bytes. */
export const EDITABLE_BYTES_MAX = 1024 * 1024;

/** An item's content at one revision. */
export interface Content {
  /** 0 if the item does not exist. */
  readonly revision: number;
  readonly contentType: string;
  readonly size: number;
  /** The text, with CRLF normalized to `\n`. Undefined if it is binary or too large to edit. */
  readonly text?: string;
  /** The line ending of the stored content. */
  readonly lineBreak: "\n" | "\r\n";
  /** Set if the item is known not to be a secret. */
  readonly isPlain?: boolean;
}

/** The content of an item that does not exist. */
export const NO_CONTENT: Content = {
  revision: 0,
  contentType: "",
  size: 0,
  text: "",
  lineBreak: "\n",
};

const OTHER_CHARSET = /charset="?(?!utf-?8)([\w.:-]+)"?/i;

/** Decodes an item by its declared charset. Browsers send text as UTF-8, so the returned type says so. */
export function decodeItem(
  bytes: Uint8Array,
  contentType: string,
): Pick<Content, "text" | "lineBreak" | "contentType"> {
  // As on the server, a UTF-8 byte order mark overrides the declaration.
  const hasMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
  const declared = OTHER_CHARSET.exec(contentType)?.[1];
  const decoded = decode(bytes, hasMark ? undefined : browserName(declared, bytes));
  return {
    ...decoded,
    contentType: decoded.text === undefined ? contentType : withUtf8(contentType),
  };
}

/** Browsers take ASCII for Windows-1252, and UTF-16 for little-endian whatever its mark says. */
function browserName(charset: string | undefined, bytes: Uint8Array): string | undefined {
  if (/^(us-)?ascii$/i.test(charset ?? "")) return "utf-8";
  const isLittleEndian = bytes[0] === 0xff && bytes[1] === 0xfe;
  return /^utf-16$/i.test(charset ?? "") && !isLittleEndian ? "utf-16be" : charset;
}

/** Returns the type of a text that the browser sends. */
export function withUtf8(contentType: string): string {
  return contentType.replace(OTHER_CHARSET, "charset=utf-8");
}

/** Decodes bytes; there is no text if they are not valid in the charset. */
export function decode(bytes: Uint8Array, charset = "utf-8"): Pick<Content, "text" | "lineBreak"> {
  let text: string;
  try {
    text = new TextDecoder(charset, { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return { lineBreak: "\n" };
  }
  if (text.includes("\0")) return { lineBreak: "\n" };
  // Mixed line endings stay in the text, because normalizing them would change untouched lines.
  const isAllCrlf = text.includes("\r\n") && !/(?<!\r)\n|\r(?!\n)/.test(text);
  return isAllCrlf
    ? { text: text.replaceAll("\r\n", "\n"), lineBreak: "\r\n" }
    : { text, lineBreak: "\n" };
}

/** Restores the stored line endings. */
export function encode(text: string, lineBreak: Content["lineBreak"]): string {
  return lineBreak === "\n" ? text : text.replaceAll("\n", lineBreak);
}

export function base64Of(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}
