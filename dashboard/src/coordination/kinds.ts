/** The kinds of coordination primitives, keyed by their path segment in the API and the URL. */
export const KINDS = {
  locks: { name: "Locks", one: "lock" },
  elections: { name: "Elections", one: "election" },
  semaphores: { name: "Semaphores", one: "semaphore" },
  counters: { name: "Counters", one: "counter" },
  queues: { name: "Queues", one: "queue" },
  groups: { name: "Groups", one: "group" },
  barriers: { name: "Barriers", one: "barrier" },
  "double-barriers": { name: "Double barriers", one: "double barrier" },
} as const;

export type Kind = keyof typeof KINDS;

export const ALL_KINDS = Object.keys(KINDS) as readonly Kind[];

export function isKind(text: string | undefined): text is Kind {
  return text !== undefined && Object.hasOwn(KINDS, text);
}

export function addressOf(namespace: string, kind: Kind, name?: string): string {
  const list = `/ns/${encodeURIComponent(namespace)}/coordination/${kind}`;
  return name === undefined ? list : `${list}/${encodeURIComponent(name)}`;
}

/** Returns the API path of a namespace. */
export function namespaceResource(namespace: string): string {
  return `namespaces/${encodeURIComponent(namespace)}`;
}

export function resourceOf(namespace: string, kind: Kind, name: string): string {
  return `${namespaceResource(namespace)}/${kind}/${encodeURIComponent(name)}`;
}

/** Returns the tree path under which the primitives of a kind are stored. */
export function nodeOf(namespace: string, kind: Kind): string {
  return `/muster/coordination/${namespace}/${kind}`;
}
