import type { Schemas } from "../../api/http";
import type { Configuration, Property } from "./api";

type Column = Pick<Configuration, "namespace" | "properties" | "layers" | "ignored"> & {
  readonly profile: string;
};

/** The keys of an item as they are written there, by the name of their document. */
export type DocumentKeys = Map<string, Set<string>>;

/** A picked key whose value differs between the namespaces for one profile. */
interface Difference {
  readonly key: string;
  readonly from: Column;
  readonly to: Column | undefined;
  readonly wanted: Property | undefined;
  readonly current: Property | undefined;
}

function find(column: Column | undefined, key: string): Property | undefined {
  return column?.properties.find((each) => each.key === key);
}

function differences(
  columns: readonly Column[],
  source: string,
  picked: ReadonlySet<string>,
): Difference[] {
  return columns
    .filter(({ namespace }) => namespace === source)
    .flatMap((from) => {
      const to = columns.find((each) => each.profile === from.profile && each.namespace !== source);
      const [ours, theirs] = [from, to].map(
        (column) => new Map(column?.properties.map((each) => [each.key, each])),
      );
      return [...picked]
        .map((key) => ({ key, from, to, wanted: ours?.get(key), current: theirs?.get(key) }))
        .filter(({ wanted, current }) => wanted?.value !== current?.value);
    });
}

/**
 * Returns the items that an application reads in the source namespace, each with the picked keys
 * that it defines. A key that only the target defines is listed with the target's item, from which
 * promotion removes it. Secrets cannot be promoted.
 */
export function keysByItem(
  columns: readonly Column[],
  source: string,
  picked: ReadonlySet<string>,
): Map<string, DocumentKeys> {
  const items = new Map<string, DocumentKeys>();
  for (const from of columns.filter(({ namespace }) => namespace === source)) {
    for (const { item } of [...from.layers, ...from.ignored]) items.set(item, new Map());
  }
  for (const { key, wanted, current } of differences(columns, source, picked)) {
    const definition = wanted ?? current;
    if (definition === undefined) continue;
    const { item, document, writtenKey = key } = definition;
    const documents = items.get(item) ?? new Map<string, Set<string>>();
    documents.set(document, (documents.get(document) ?? new Set<string>()).add(writtenKey));
    items.set(item, documents);
  }
  for (const { layers, ignored } of columns) {
    for (const { item, secret } of layers) if (secret) items.delete(item);
    for (const { item, withheld } of ignored) if (withheld) items.delete(item);
  }
  return new Map([...items].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Explains why a picked key will not have the source's value after the promotion. */
export interface Obstacle {
  readonly key: string;
  readonly text: string;
}

/** Returns whether the target's definition takes precedence over the one that is promoted. */
function overrides(current: Property, wanted: Property, from: Column, to: Column): boolean {
  if (current.item === wanted.item) {
    const rank = ({ document, writtenKey }: Property) =>
      Number(document !== "*") + 2 * Number(writtenKey?.startsWith("%") === true);
    const isSame = current.document === wanted.document && current.writtenKey === wanted.writtenKey;
    return !isSame && rank(current) >= rank(wanted);
  }
  const position = ({ layers }: Column, { item }: Property) =>
    layers.findLastIndex((layer) => layer.item === item);
  // Only a column with both items tells their order.
  const column = [to, from].find(
    (each) => position(each, current) >= 0 && position(each, wanted) >= 0,
  );
  return column !== undefined && position(column, current) > position(column, wanted);
}

/**
 * Finds the picked keys that the target overrides, and those that refer to a key that it lacks.
 *
 * @param promoted the items and keys of the request
 */
export function obstaclesOf(
  columns: readonly Column[],
  source: string,
  picked: ReadonlySet<string>,
  promoted: readonly Schemas["PromotedItem"][],
): Obstacle[] {
  const isPromoted = ({ item, document, key, writtenKey = key }: Property) =>
    promoted.some(
      (each) =>
        each.name === item &&
        (each.keys === undefined || (each.document === document && each.keys.includes(writtenKey))),
    );
  const hidesSecrets = ({ ignored }: Column) => ignored.some(({ withheld }) => withheld);
  const obstacles = new Map<string, Obstacle>();
  for (const { key, from, to, wanted, current } of differences(columns, source, picked)) {
    if (to === undefined || wanted === undefined || !isPromoted(wanted)) continue;
    const add = (text: string) => obstacles.set(text, { key, text });
    if (current && !isPromoted(current) && overrides(current, wanted, from, to)) {
      const profile = to.profile && ` for the profile ${to.profile}`;
      add(`${current.item} overrides ${key}${profile} in ${to.namespace}.`);
    }
    for (const reference of hidesSecrets(to) ? [] : wanted.references) {
      const definition = find(from, reference);
      const staysBehind = definition ? !isPromoted(definition) : hidesSecrets(from);
      if (staysBehind && find(to, reference) === undefined) {
        const origin = definition ? ` In ${source}, it comes from ${definition.item}.` : "";
        add(`${key} refers to \${${reference}}, which ${to.namespace} lacks.${origin}`);
      }
    }
  }
  return [...obstacles.values()];
}
