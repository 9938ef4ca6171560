/** Returns the first line with content of each document in a YAML or properties file. */
function documentStarts(item: string, text: string): number[] {
  const isProperties = item.endsWith(".properties");
  const separator = isProperties ? /^[#!]---\s*$/ : /^---(?=\s|$)/;
  const content = isProperties ? /^\s*[^\s#!]/ : /^\s*[^\s#]/;
  const starts: number[] = [];
  let isOpen = false;
  text.split("\n").forEach((line, index) => {
    if (separator.test(line)) isOpen = false;
    if (!isOpen && content.test(line.replace(separator, ""))) {
      isOpen = true;
      starts.push(index + 1);
    }
  });
  return starts;
}

/**
 * Translates a line that selects a document of the published text into one that selects the same
 * document of an edited text. Returns undefined if documents were added or removed.
 */
export function lineAfterEdit(
  item: string,
  published: string,
  edited: string,
  line: number,
): number | undefined {
  const before = documentStarts(item, published);
  const after = documentStarts(item, edited);
  if (before.length <= 1 && after.length <= 1) return line;
  if (before.length !== after.length) return undefined;
  return after[before.findLastIndex((start) => start <= line)] ?? 0;
}
