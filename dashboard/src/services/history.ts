import type { History } from "./api";

export type Event = History["events"][number];

/** Tests an instance that an event names. */
export type InstanceFilter = (id: string, address: string) => boolean;

/**
 * Returns the filter for a search text. A whole ID or address selects only that instance. Any other
 * text matches a part of one, but `cart-1` never matches `cart-10`.
 */
export function instanceFilter(events: readonly Event[], search: string): InstanceFilter {
  const needle = search.trim().toLowerCase();
  const equals: InstanceFilter = (id, address) =>
    [id, address].some((text) => text.toLowerCase() === needle);
  if (events.some((event) => idsOf(event, equals).length > 0)) return equals;
  const endsInNumber = /[-.:_]\d+$/.test(needle);
  return (id, address) =>
    needle === "" ||
    `${id} ${address}`
      .toLowerCase()
      .split(needle)
      .slice(1)
      .some((rest) => !endsInNumber || !/^\d/.test(rest));
}

/** Returns the IDs of an event's instances that pass a filter. */
export function idsOf(event: Event, filter: InstanceFilter): string[] {
  return Object.entries(event.instances)
    .filter(([id, address]) => filter(id, address))
    .map(([id]) => id);
}
