/** Formats metadata as one `key=value` pair per line. */
export function writeMetadata(metadata: Readonly<Record<string, string>>): string {
  return Object.entries(metadata)
    .map(([key, value]) => `${key}=${value}`)
    .join("\n");
}

export function readMetadata(text: string): Record<string, string> {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return Object.fromEntries(
    lines.map((line) => {
      const end = line.includes("=") ? line.indexOf("=") : line.length;
      return [line.slice(0, end).trim(), line.slice(end + 1).trim()];
    }),
  );
}
