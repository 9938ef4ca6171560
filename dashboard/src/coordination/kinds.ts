/** What programs agree by, as the API and the address name it. */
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

/** Where the API has a namespace. */
export function namespaceResource(namespace: string): string {
  return `namespaces/${encodeURIComponent(namespace)}`;
}

export function resourceOf(namespace: string, kind: Kind, name: string): string {
  return `${namespaceResource(namespace)}/${kind}/${encodeURIComponent(name)}`;
}

/** Where the tree keeps what there is of a kind. */
export function nodeOf(namespace: string, kind: Kind): string {
  return `/muster/coordination/${namespace}/${kind}`;
}
