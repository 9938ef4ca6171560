import type { Schemas } from "./http";

export interface ItemId {
  readonly namespace: string;
  readonly name: string;
}

/** Returns the path parameters of an item's routes. */
export function itemPath({ namespace, name }: ItemId) {
  return { namespace, item: name };
}

/** Encodes an item name as a single tree path segment. */
export function segmentOf(name: string): string {
  return name.replaceAll("%", "%25").replaceAll("/", "%2F");
}

export type ReportPage = Schemas["ReportPage"];

export type Report = Schemas["ClientReport"];
