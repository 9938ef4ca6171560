import type { Property } from "./api";

export interface ComparisonRow {
  readonly key: string;
  /** `left` and `right` mean that the key exists only on that side. */
  readonly kind: "same" | "differs" | "left" | "right";
  readonly left?: Property | undefined;
  readonly right?: Property | undefined;
}

function kindOf(left: Property | undefined, right: Property | undefined): ComparisonRow["kind"] {
  if (left === undefined) return "right";
  if (right === undefined) return "left";
  return left.value === right.value ? "same" : "differs";
}

/** Compares two configurations key by key, sorted by key. */
export function compareProperties(
  left: readonly Property[],
  right: readonly Property[],
): ComparisonRow[] {
  const leftByKey = new Map(left.map((property) => [property.key, property]));
  const rightByKey = new Map(right.map((property) => [property.key, property]));
  const keys = [...new Set([...leftByKey.keys(), ...rightByKey.keys()])];
  keys.sort((one, other) => (one < other ? -1 : 1));
  return keys.map((key) => {
    const [one, other] = [leftByKey.get(key), rightByKey.get(key)];
    return { key, kind: kindOf(one, other), left: one, right: other };
  });
}
