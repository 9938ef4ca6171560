import type { Property } from "./effective/api";
import type { Scope } from "./api";

export interface Row {
  readonly key: string;
  /** One per column. */
  readonly cells: readonly { readonly property?: Property; readonly differs: boolean }[];
}

/**
 * Lines up configurations by key. Within one namespace, each column is compared with the first.
 * Across namespaces, it is compared with the first column of the same profile.
 */
export function matrixOf(columns: readonly (Scope & { properties: readonly Property[] })[]): Row[] {
  const byKey = columns.map(
    ({ properties }) => new Map(properties.map((each) => [each.key, each])),
  );
  const spansNamespaces = columns.some(({ namespace }) => namespace !== columns[0]?.namespace);
  const baselines = columns.map(
    ({ profile }) =>
      byKey[spansNamespaces ? columns.findIndex((each) => each.profile === profile) : 0],
  );
  const keys = new Set(byKey.flatMap((properties) => [...properties.keys()]));
  return [...keys].sort().map((key) => ({
    key,
    cells: byKey.map((properties, index) => {
      const property = properties.get(key);
      return { property, differs: property?.value !== baselines[index]?.get(key)?.value };
    }),
  }));
}
