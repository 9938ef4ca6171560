import type { Property } from "./api";

/** Searches the key and value. Skips secret values, because a match would confirm a guess. */
export function matches({ key, value, secret }: Property, search: string): boolean {
  return (secret ? key : `${key} ${value}`).toLowerCase().includes(search.toLowerCase());
}
