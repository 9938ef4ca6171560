import type { Health, Instance, Subscriber, Weight } from "./api";

/** An instance's health, unless it is draining or in maintenance. */
export type Standing = Health | "draining" | "maintenance";

export const STANDINGS: readonly Standing[] = [
  "passing",
  "warning",
  "critical",
  "draining",
  "maintenance",
];

export function standingOf(
  instance: Pick<Instance, "health" | "draining" | "maintenance">,
): Standing {
  if (instance.maintenance !== undefined) return "maintenance";
  return instance.draining ? "draining" : instance.health;
}

/** Checks whether the instance receives new traffic. */
export function isServing(instance: Instance): boolean {
  const standing = standingOf(instance);
  return standing === "passing" || (standing === "critical" && instance.kept === true);
}

export interface Filter {
  /** A substring of the ID or address. */
  readonly words: string;
  readonly standing: string;
  readonly zone: string;
  readonly tag: string;
}

/** Checks an instance against a filter. An empty field matches everything. */
export function fits(instance: Instance, { words, standing, zone, tag }: Filter): boolean {
  return (
    `${instance.id} ${instance.address}:${instance.port}`
      .toLowerCase()
      .includes(words.trim().toLowerCase()) &&
    (standing === "" || standingOf(instance) === standing) &&
    (zone === "" || instance.zone === zone) &&
    (tag === "" || instance.tags.includes(tag))
  );
}

const ORDER = new Intl.Collator("en", { numeric: true });

/** Sorts by ID in natural order, so that cart-10 follows cart-2. */
export function inOrder(instances: readonly Instance[]): Instance[] {
  return instances.toSorted((a, b) => ORDER.compare(a.id, b.id));
}

/** Returns the sorted, distinct values of an instance attribute. */
export function distinct(
  instances: readonly Instance[],
  of: (instance: Instance) => string | readonly string[],
): string[] {
  return [...new Set(instances.flatMap(of))].sort(ORDER.compare);
}

/**
 * Counts the instances that each selector applies to. The first matching selector wins.
 *
 * @param matches the IDs that each selector matches on its own
 */
export function decided(picks: readonly ReadonlySet<string>[]): number[] {
  const taken = new Set<string>();
  return picks.map((ids) => {
    const before = taken.size;
    for (const id of ids) taken.add(id);
    return taken.size - before;
  });
}

/** Returns each group's fraction of the traffic, from 0 to 1. */
export function shares(weights: readonly Weight[], counts: readonly number[]): number[] {
  const heavy = weights.map(({ weight }, index) => weight * (counts[index] ?? 0));
  const all = heavy.reduce((sum, each) => sum + each, 0);
  return heavy.map((each) => (all === 0 ? 0 : each / all));
}

const WEIGHT_MAX = 10_000;

function divisor(a: number, b: number): number {
  return b === 0 ? a : divisor(b, a % b);
}

/**
 * Returns the smallest integer weights that send `percent` of the traffic to the first of two
 * groups, given their instance counts.
 */
export function split(percent: number, counts: readonly [number, number]): [number, number] {
  const first = percent * Math.max(1, counts[1]);
  const second = (100 - percent) * Math.max(1, counts[0]);
  const common = divisor(first, second);
  const scale = Math.max(1, Math.max(first, second) / common / WEIGHT_MAX);
  // A nonzero weight must not round to zero.
  const fit = (weight: number) =>
    weight === 0 ? 0 : Math.max(1, Math.round(weight / common / scale));
  return [fit(first), fit(second)];
}

/** Returns a unique key for a subscriber. One client can watch several queries. */
export function subscriberKey(subscriber: Subscriber): string {
  const { client = "", address, userAgent, kind, node, query } = subscriber;
  return [client, client === "" ? `${address} ${userAgent}` : "", kind, node, query].join("|");
}

/** Checks whether the subscriber was sent a revision that it has not confirmed. */
export function isBehind({ confirmed = 0, told = 0 }: Subscriber): boolean {
  return told > confirmed;
}
