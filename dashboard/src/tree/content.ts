export type DataFormat = "json" | "text" | "hex";

/** The display limits. Larger data can be downloaded. */
const TEXT_MAX = 256 * 1024;
const HEX_MAX = 16 * 1024;
const HEX_COLUMNS = 16;

/** Decodes UTF-8 text. Returns undefined for binary data. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
    // eslint-disable-next-line no-control-regex -- control characters indicate binary data
    return /[\x00-\x08\x0e-\x1f]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Indents a JSON object or array without changing its numbers or key order. */
export function prettyJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  let indent = 0;
  const line = () => `\n${"  ".repeat(indent)}`;
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[[\]{},:]|[^\s"[\]{},:]+/g) ?? [];
  return tokens
    .map((token, index) => {
      if (token === "{" || token === "[") {
        if (/^[\]}]$/.test(tokens[index + 1] ?? "")) return token;
        indent++;
        return token + line();
      }
      if (token === "}" || token === "]") {
        if (/^[[{]$/.test(tokens[index - 1] ?? "")) return token;
        indent--;
        return line() + token;
      }
      if (token === ",") return token + line();
      return token === ":" ? ": " : token;
    })
    .join("");
}

/** Formats bytes like `hexdump -C`. */
export function hexOf(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_COLUMNS) {
    const row = [...bytes.subarray(at, at + HEX_COLUMNS)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const printable = row.map((byte) =>
      byte > 31 && byte < 127 ? String.fromCharCode(byte) : ".",
    );
    const offset = at.toString(16).padStart(6, "0");
    lines.push(`${offset}  ${hex.padEnd(HEX_COLUMNS * 3 - 1)}  ${printable.join("")}`);
  }
  return lines.join("\n");
}

/** Returns the formats in which the data can be displayed, best first. */
export function formatsOf(bytes: Uint8Array): readonly DataFormat[] {
  const text = textOf(bytes);
  if (text === undefined) return ["hex"];
  return prettyJson(text) === undefined ? ["text", "hex"] : ["json", "text", "hex"];
}

/** Formats data for display, truncating it at the limit. */
export function formatData(bytes: Uint8Array, format: DataFormat): { text: string; cut: boolean } {
  if (format === "hex") {
    return { text: hexOf(bytes.subarray(0, HEX_MAX)), cut: bytes.length > HEX_MAX };
  }
  const text = textOf(bytes) ?? "";
  const formatted = format === "json" ? (prettyJson(text) ?? text) : text;
  return { text: formatted.slice(0, TEXT_MAX), cut: formatted.length > TEXT_MAX };
}
