import type { TreeEvent } from "../api/live";
import { itemAddress } from "../ui/addresses";
import { screenOf, treeAddress } from "../ui/treeScreens";

export const BRANCHES = ["configs", "services", "coordination", "cluster", "data"] as const;
export type Branch = (typeof BRANCHES)[number];

/** A readable event in the live tail: a subject and the action that happened to it. */
export interface TailEntry {
  readonly key: string;
  readonly revision: number;
  readonly branch: Branch;
  /** Empty for events outside a namespace. */
  readonly namespace: string;
  readonly subject: string;
  readonly path: string;
  /** The link target, if it cannot be derived from the path. */
  readonly to?: string;
  readonly action: string;
  /** When the page received the event. Absent for replayed events. */
  readonly receivedMillis?: number;
  /** The release or instance to fetch for the entry's author and reason. */
  readonly detail?: EntryDetail;
}

export type EntryDetail =
  | { readonly kind: "release"; readonly item: string; readonly release: number }
  | { readonly kind: "instance"; readonly service: string; readonly id: string };

/** Returns the URL of the page that shows an entry's subject. */
export function entryAddress({ path, to }: Pick<TailEntry, "path" | "to">): string {
  return to ?? screenOf(path)?.to ?? treeAddress(path);
}

type Description = Pick<TailEntry, "branch" | "namespace" | "subject" | "action"> &
  Partial<Pick<TailEntry, "to" | "detail">>;

/**
 * Converts tree events to tail entries, in order. One action changes several nodes, so internal
 * events and those implied by another event of the same revision are skipped.
 */
export function toEntries(events: readonly TreeEvent[], receivedMillis?: number): TailEntry[] {
  const entries: TailEntry[] = [];
  for (let begin = 0, end = 0; begin < events.length; begin = end) {
    const revision = events[begin]?.revision ?? 0;
    while (events[end]?.revision === revision) end++;
    const batch = new RevisionEvents(events.slice(begin, end));
    for (const event of batch.events) {
      const description = describeEvent(event, batch);
      if (description === undefined) continue;
      entries.push({
        key: `${revision} ${event.path}`,
        revision,
        path: event.path,
        ...(receivedMillis !== undefined && { receivedMillis }),
        ...description,
      });
    }
  }
  return entries;
}

/** The events of one revision. */
class RevisionEvents {
  private kinds: ReadonlyMap<string, TreeEvent["kind"]> | undefined;

  constructor(readonly events: readonly TreeEvent[]) {}

  has(kind: TreeEvent["kind"], path: string): boolean {
    this.kinds ??= new Map(this.events.map((event) => [event.path, event.kind]));
    return this.kinds.get(path) === kind;
  }
}

function describeEvent(event: TreeEvent, batch: RevisionEvents): Description | undefined {
  const [branch, ...path] = event.path.split("/").slice(1);
  switch (branch) {
    case "config":
      // Items are reported through their history events, and namespaces through their own node.
      return undefined;
    case "history":
      return describeItem(event, batch, path);
    case "services":
      return describeService(event, batch, path);
    case "muster":
      return describeInternal(event, batch, path);
    default:
      return {
        branch: "data",
        namespace: "",
        subject: event.path,
        action: event.kind === "attributes" ? "attributes updated" : event.kind,
      };
  }
}

function describeItem(
  event: TreeEvent,
  batch: RevisionEvents,
  [namespace = "", item, release]: readonly string[],
): Description | undefined {
  if (item === undefined || release === undefined || event.kind !== "created") return undefined;
  const name = decodeURIComponent(item);
  const path = `/config/${namespace}/${name}`;
  const number = Number(release.slice(1)) + 1;
  return {
    branch: "configs",
    namespace,
    subject: name,
    action: batch.has("deleted", path)
      ? "deleted"
      : batch.has("attributes", path)
        ? "metadata updated"
        : number === 1
          ? "created"
          : "published",
    detail: { kind: "release", item: name, release: number },
  };
}

const INSTANCE_ACTIONS = {
  created: "registered",
  changed: "updated",
  attributes: "status changed",
  deleted: "deregistered",
} as const;

function describeService(
  event: TreeEvent,
  batch: RevisionEvents,
  [namespace = "", service, id]: readonly string[],
): Description | undefined {
  if (service === undefined || batch.has("deleted", `/services/${namespace}`)) return undefined;
  const base = { branch: "services", namespace } as const;
  if (id === undefined) {
    // The service node is created with its first instance, which has its own entry.
    return event.kind === "deleted"
      ? { ...base, subject: service, action: "has no instances" }
      : undefined;
  }
  if (id === ".service") return { ...base, subject: service, action: "settings updated" };
  return {
    ...base,
    subject: `${service}/${id}`,
    action: INSTANCE_ACTIONS[event.kind],
    ...(event.kind !== "deleted" && { detail: { kind: "instance", service, id } }),
  };
}

function describeInternal(
  event: TreeEvent,
  batch: RevisionEvents,
  [part, ...path]: readonly string[],
): Description | undefined {
  const [first, second] = path;
  const isDeleted = event.kind === "deleted";
  const base = { branch: "cluster", namespace: "" } as const;
  if (part === "leader") return { ...base, subject: "Cluster", action: "leader changed" };
  if (first === undefined) return undefined;
  switch (part) {
    case "namespaces":
      return {
        branch: "configs",
        namespace: first,
        subject: `Namespace ${first}`,
        action: event.kind === "created" || isDeleted ? event.kind : "settings updated",
        to: `/ns/${encodeURIComponent(first)}/configs`,
      };
    case "rollouts":
      return second === undefined || path.length > 2 || batch.has("deleted", `/config/${first}`)
        ? undefined
        : {
            branch: "configs",
            namespace: first,
            subject: `Rollout of ${decodeURIComponent(second)}`,
            action: event.kind === "created" ? "started" : isDeleted ? "ended" : "updated",
            to: `${itemAddress(first, decodeURIComponent(second))}${isDeleted ? "" : "?tab=rollout"}`,
          };
    case "schemas":
      return second === undefined || batch.has("deleted", `/config/${first}`)
        ? undefined
        : {
            branch: "configs",
            namespace: first,
            subject: `Schema of ${decodeURIComponent(second)}`,
            action: isDeleted ? "deleted" : "set",
          };
    case "hosts":
      return {
        ...base,
        subject: `Host ${first}`,
        action: isDeleted ? "left maintenance" : "is in maintenance",
      };
    case "zones":
      return {
        ...base,
        subject: `Zone ${first}`,
        action: isDeleted ? "protection ended" : "stopped sending heartbeats",
      };
    case "audit":
      return event.kind === "created" && first === "records" && second !== undefined
        ? { ...base, subject: "Admin actions", action: "record added", to: "/events?tab=force" }
        : undefined;
    case "coordination":
      return describeCoordination(event, batch, path);
    default:
      return undefined;
  }
}

/**
 * For each kind: the prefix of a child node's name, then the action for its creation, deletion and
 * update.
 */
const COORDINATION_ACTIONS: Readonly<
  Record<string, readonly (readonly [string, string?, string?, string?])[]>
> = {
  locks: [
    ["holder-", "acquired", "released"],
    ["waiter-", "waiter queued"],
  ],
  elections: [
    ["holder-", "leader changed", "lost its leader", "leader data updated"],
    ["waiter-", "candidate joined"],
  ],
  semaphores: [
    ["holder-", "permit acquired", "permit released"],
    ["waiter-", "waiter queued"],
  ],
  counters: [["value", "set", "reset", "set"]],
  queues: [
    ["item-", "item added", "item removed"],
    ["consumer-", "item claimed"],
  ],
  barriers: [["raised", "raised", "lifted"]],
  "double-barriers": [["member-", "entered", "left"]],
  groups: [["", "member joined", "member left", "member updated"]],
};

export function isCoordinationKind(kind: string): boolean {
  return Object.hasOwn(COORDINATION_ACTIONS, kind);
}

function describeCoordination(
  event: TreeEvent,
  batch: RevisionEvents,
  [namespace = "", kind = "", name, part]: readonly string[],
): Description | undefined {
  if (name === undefined || part === undefined) return undefined;
  if (batch.has("deleted", `/muster/coordination/${namespace}`)) return undefined;
  const actions = COORDINATION_ACTIONS[kind]?.find(([prefix]) => part.startsWith(prefix));
  const action =
    event.kind === "created"
      ? actions?.[1]
      : event.kind === "deleted"
        ? actions?.[2]
        : actions?.[3];
  return action === undefined
    ? undefined
    : { branch: "coordination", namespace, subject: `${singular(kind)} ${name}`, action };
}

function singular(kind: string): string {
  const one = kind.replace("-", " ").replace(/s$/, "");
  return one.charAt(0).toUpperCase() + one.slice(1);
}
