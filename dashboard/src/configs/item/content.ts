/** Beyond this, a text is no longer edited here. */
export const EDITED_MAX = 1024 * 1024;

/** What an item is at one revision. */
export interface Content {
  /** 0: there is no item. */
  readonly revision: number;
  readonly contentType: string;
  readonly size: number;
  /** With `\n` between its lines; none if it is no text, or too long to be edited. */
  readonly text?: string;
  /** What is between its lines where it is kept. */
  readonly lineBreak: "\n" | "\r\n";
}

/** Where nothing is published. */
export const NOTHING: Content = {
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
  const decoded = decode(bytes, OTHER_CHARSET.exec(contentType)?.[1]);
  return {
    ...decoded,
    contentType:
      decoded.text === undefined
        ? contentType
        : contentType.replace(OTHER_CHARSET, "charset=utf-8"),
  };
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
  // Mixed ones stay in the text: to make them alike would change lines that nobody has touched.
  const isAlike = text.includes("\r\n") && !/(?<!\r)\n|\r(?!\n)/.test(text);
  return isAlike
    ? { text: text.replaceAll("\r\n", "\n"), lineBreak: "\r\n" }
    : { text, lineBreak: "\n" };
}

/** The text as it is kept. */
export function encode(text: string, lineBreak: Content["lineBreak"]): string {
  return lineBreak === "\n" ? text : text.replaceAll("\n", lineBreak);
}
