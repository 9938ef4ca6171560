/** Short runs of letters and digits stay whole, so that a difference reads as words. */
const TOKEN = /[\p{L}\p{N}]{1,12}|./gsu;

/** Splits a value into the start and end that it shares with another, and the part between. */
export function splitAtDifference(value: string, other: string): readonly [string, string, string] {
  const ours = value.match(TOKEN) ?? [];
  const theirs = other.match(TOKEN) ?? [];
  const shorter = Math.min(ours.length, theirs.length);
  let start = 0;
  while (start < shorter && ours[start] === theirs[start]) start++;
  let shared = 0;
  while (shared < shorter - start && ours.at(-1 - shared) === theirs.at(-1 - shared)) shared++;
  const end = ours.length - shared;
  return [ours.slice(0, start).join(""), ours.slice(start, end).join(""), ours.slice(end).join("")];
}
