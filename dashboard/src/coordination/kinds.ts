/** The kinds of coordination primitives, keyed by their path segment in the API and the URL. */
export const KINDS = {
  locks: { name: "Locks", singular: "lock" },
  elections: { name: "Elections", singular: "election" },
  semaphores: { name: "Semaphores", singular: "semaphore" },
  counters: { name: "Counters", singular: "counter" },
  queues: { name: "Queues", singular: "queue" },
  groups: { name: "Groups", singular: "group" },
  barriers: { name: "Barriers", singular: "barrier" },
  "double-barriers": { name: "Double barriers", singular: "double barrier" },
} as const;

export type PrimitiveKind = keyof typeof KINDS;

/** Identifies a primitive of a given kind. */
export interface PrimitiveId {
  readonly namespace: string;
  readonly name: string;
}

export const ALL_KINDS = Object.keys(KINDS) as readonly PrimitiveKind[];

export function isKind(text: string | undefined): text is PrimitiveKind {
  return text !== undefined && Object.hasOwn(KINDS, text);
}

export function primitiveAddress(namespace: string, kind: PrimitiveKind, name?: string): string {
  const list = `/ns/${encodeURIComponent(namespace)}/coordination/${kind}`;
  return name === undefined ? list : `${list}/${encodeURIComponent(name)}`;
}

/** Returns the tree path under which the primitives of a kind are stored. */
export function treePathOf(namespace: string, kind: PrimitiveKind): string {
  return `/muster/coordination/${namespace}/${kind}`;
}
