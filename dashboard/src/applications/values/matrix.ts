import type { Configuration, Property, Scope } from "./api";

export interface Row {
  readonly key: string;
  /** One per column. */
  readonly cells: readonly Cell[];
}

export interface Cell {
  readonly property?: Property;
  /** Whether the value differs from that of the column's baseline. */
  readonly differs: boolean;
  /** The baseline's property or, in a baseline, the first one that differs from it. */
  readonly other?: Property;
}

/**
 * Lines up configurations by key. Within one namespace, each column is compared with the first.
 * Across namespaces, it is compared with the first column of the same selection.
 *
 * @param addedKeys get a row even if no column has them
 */
export function matrixOf(
  columns: readonly (Scope & { properties: readonly Property[] })[],
  addedKeys: readonly string[],
): Row[] {
  const byKey = columns.map(
    ({ properties }) => new Map(properties.map((each) => [each.key, each])),
  );
  const spansNamespaces = columns.some(({ namespace }) => namespace !== columns[0]?.namespace);
  const baselines = columns.map(({ app, profile, labels }) =>
    spansNamespaces
      ? columns.findIndex(
          (each) => each.app === app && each.profile === profile && each.labels === labels,
        )
      : 0,
  );
  const keys = new Set([...addedKeys, ...byKey.flatMap((properties) => [...properties.keys()])]);
  return [...keys].sort().map((key) => {
    const row = byKey.map((properties) => properties.get(key));
    const cells = baselines.map((baseline, index) => {
      const property = row[index];
      const differs = property?.value !== row[baseline]?.value;
      const other = differs
        ? row[baseline]
        : row.find(
            (each, column) => baselines[column] === index && each?.value !== property?.value,
          );
      return { property, differs, other };
    });
    return { key, cells };
  });
}

/** Returns the secrets that a partial configuration lacks. They may override any of its values. */
export function withheldSecrets({ ignored }: Pick<Configuration, "ignored">): string[] {
  return ignored.filter(({ withheld }) => withheld).map(({ item }) => item);
}

/** Returns the properties that a canary adds or changes, and null for each that it removes. */
export function canaryChanges(published: readonly Property[], canary: readonly Property[]) {
  const changes = new Map<string, Property | null>(canary.map((each) => [each.key, each]));
  for (const { key, value } of published) {
    if (!changes.has(key)) changes.set(key, null);
    else if (changes.get(key)?.value === value) changes.delete(key);
  }
  return changes;
}
