export const UNITS = { MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 } as const;
export type Unit = keyof typeof UNITS;

const SMALLEST = UNITS.MiB;
const LARGEST = UNITS.TiB;

/** Converts bytes to the largest unit in which the amount is at least 1. */
export function inUnit(bytes: number): { readonly amount: number; readonly unit: Unit } {
  const unit = bytes >= UNITS.TiB ? "TiB" : bytes >= UNITS.GiB ? "GiB" : "MiB";
  return { amount: Number((bytes / UNITS[unit]).toFixed(3)), unit };
}

/** Converts the entered amount to bytes. Returns undefined if it is outside the server's limits. */
export function toBytes(amount: string, unit: Unit): number | undefined {
  const bytes = Math.round(Number(amount) * UNITS[unit]);
  return bytes >= SMALLEST && bytes <= LARGEST ? bytes : undefined;
}
