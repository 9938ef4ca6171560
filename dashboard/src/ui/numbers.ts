const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a size, such as "1.5 MiB". */
export function formatBytes(count: number): string {
  let value = count;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value >= 10 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${UNITS[unit]}`;
}

const NUMBER_FORMAT = new Intl.NumberFormat("en");

/** Formats an integer, such as "12,345". */
export function formatNumber(count: number): string {
  return NUMBER_FORMAT.format(count);
}

/** Formats a count with its noun, such as "1 instance" or "3 instances". */
export function formatCount(count: number, one: string, many = `${one}s`): string {
  return `${formatNumber(count)} ${count === 1 ? one : many}`;
}

/** Formats a list's total, such as "3 tokens", or a notice that the list is truncated. */
export function formatTotal(shownMax: number, count: number, one: string): string {
  return count > shownMax
    ? `Showing ${formatNumber(shownMax)} of ${formatNumber(count)}. Search to narrow the list.`
    : formatCount(count, one);
}

/** Joins names, such as "n1, n2 and n3". */
export function formatList(names: readonly string[]): string {
  return names.length < 2
    ? names.join("")
    : `${names.slice(0, -1).join(", ")} and ${names.at(-1) ?? ""}`;
}
