import type { Subscriber, Weight } from "./api";
import { statusOf, type Instance, type InstanceStatus } from "../api/instances";

export const STATUSES: readonly InstanceStatus[] = [
  "passing",
  "warning",
  "critical",
  "draining",
  "maintenance",
];

const WHY_OUT: Readonly<Partial<Record<string, string>>> = {
  maintenance: "its host is in maintenance",
  offline: "it is offline in Nacos",
  unhealthy: "it is unhealthy in Nacos",
  weight: "its weight is 0",
};

/** Says whether an instance gets traffic again, given its state after its drain was undone. */
export function describeUndrained({ id, health, traffic }: Instance): string {
  if (traffic.result === "serving") return `${id} is back in service`;
  if (traffic.result === "kept") return `The drain of ${id} is undone, but it sends no heartbeats`;
  if (traffic.result === "warning") return `The drain of ${id} is undone, but it has a warning`;
  const why = WHY_OUT[traffic.reason ?? ""] ?? `it is ${traffic.reason ?? health}`;
  return `The drain of ${id} is undone, but it gets no traffic: ${why}`;
}

export interface Filter {
  /** A substring of the ID or address. */
  readonly search: string;
  readonly status: string;
  readonly zone: string;
  readonly tag: string;
}

/** Checks an instance against a filter. An empty field matches everything. */
export function matchesFilter(instance: Instance, { search, status, zone, tag }: Filter): boolean {
  return (
    `${instance.id} ${instance.address}:${instance.port}`
      .toLowerCase()
      .includes(search.trim().toLowerCase()) &&
    (status === "" || statusOf(instance) === status) &&
    (zone === "" || instance.zone === zone) &&
    (tag === "" || instance.tags.includes(tag))
  );
}

const ORDER = new Intl.Collator("en", { numeric: true });

/** Sorts by ID in natural order, so that cart-10 follows cart-2. */
export function sortById(instances: readonly Instance[]): Instance[] {
  return instances.toSorted((a, b) => ORDER.compare(a.id, b.id));
}

/** Returns the sorted, distinct values of an instance attribute. */
export function distinct(
  instances: readonly Instance[],
  valueOf: (instance: Instance) => string | readonly string[],
): string[] {
  return [...new Set(instances.flatMap(valueOf))].sort(ORDER.compare);
}

export interface Traffic {
  /** The number of serving instances that each selector applies to. */
  readonly counts: readonly number[];
  /**
   * Each selector's fraction of the traffic. Undefined while an instance's registered weight is
   * unknown.
   */
  readonly shares: readonly (number | undefined)[];
  /** The server's error for each invalid selector. */
  readonly problems: readonly (string | undefined)[];
  /** The number of serving instances that match no selector. */
  readonly others: number;
  /** Whether the weights would leave every healthy instance without traffic. */
  readonly takesAllOut: boolean;
}

/**
 * Counts the instances that each selector applies to. The first matching selector wins.
 *
 * @param matches the IDs that each selector matches on its own
 */
export function countFirstMatches(matches: readonly ReadonlySet<string>[]): number[] {
  const taken = new Set<string>();
  return matches.map((ids) => {
    const before = taken.size;
    for (const id of ids) taken.add(id);
    return taken.size - before;
  });
}

/** Returns each group's fraction of the traffic, from 0 to 1. */
export function trafficFractions(weights: readonly Weight[], counts: readonly number[]): number[] {
  const totals = weights.map(({ weight }, index) => weight * (counts[index] ?? 0));
  const all = totals.reduce((sum, each) => sum + each, 0);
  return totals.map((each) => (all === 0 ? 0 : each / all));
}

const WEIGHT_MAX = 10_000;

function gcd(a: number, b: number): number {
  return b === 0 ? a : gcd(b, a % b);
}

/**
 * Returns the smallest integer weights that send `percent` of the traffic to the first of two
 * groups, given their instance counts.
 */
export function weightsForPercent(
  percent: number,
  counts: readonly [number, number],
): [number, number] {
  const first = percent * Math.max(1, counts[1]);
  const second = (100 - percent) * Math.max(1, counts[0]);
  const common = gcd(first, second);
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
export function isBehind({ confirmed = 0, told: sent = 0 }: Subscriber): boolean {
  return sent > confirmed;
}
