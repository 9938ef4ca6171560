import { encodePath, type Schemas } from "./http";

export interface ItemId {
  readonly namespace: string;
  readonly name: string;
}

export function itemPath(resource: string, { namespace, name }: ItemId): string {
  return `namespaces/${encodeURIComponent(namespace)}/${resource}/${encodePath(name)}`;
}

/** Encodes an item name as a single tree path segment. */
export function segmentOf(name: string): string {
  return name.replaceAll("%", "%25").replaceAll("/", "%2F");
}

export type ReportPage = Schemas["ReportPage"];

export type Report = Schemas["ClientReport"];
