import type { Configuration } from "./api";

type Column = Pick<Configuration, "namespace" | "properties" | "layers" | "ignored"> & {
  readonly profile: string;
};

/**
 * Returns the items that an application reads in the source namespace, each with the picked keys
 * that it defines, as they are written there. A key that only the target defines is listed with the
 * target's item, from which promotion removes it. Secrets cannot be promoted.
 */
export function keysByItem(
  columns: readonly Column[],
  source: string,
  picked: ReadonlySet<string>,
): Map<string, Set<string>> {
  const items = new Map<string, Set<string>>();
  for (const from of columns.filter(({ namespace }) => namespace === source)) {
    const to = columns.find((each) => each.profile === from.profile && each !== from);
    for (const { item } of [...from.layers, ...from.ignored]) {
      items.set(item, items.get(item) ?? new Set());
    }
    const [ours, theirs] = [from, to].map(
      (column) => new Map(column?.properties.map((each) => [each.key, each])),
    );
    for (const key of picked) {
      const [wanted, current] = [ours?.get(key), theirs?.get(key)];
      const definition = wanted ?? current;
      if (definition === undefined || wanted?.value === current?.value) continue;
      const { item, writtenKey = key } = definition;
      items.set(item, (items.get(item) ?? new Set<string>()).add(writtenKey));
    }
  }
  for (const { layers, ignored } of columns) {
    for (const { item, secret } of layers) if (secret) items.delete(item);
    for (const { item, withheld } of ignored) if (withheld) items.delete(item);
  }
  return new Map([...items].sort(([one], [other]) => (one < other ? -1 : 1)));
}
