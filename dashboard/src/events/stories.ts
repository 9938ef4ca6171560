import type { TreeEvent } from "../api/live";
import { itemAddress } from "../ui/addresses";
import { screenOf, treeAddress } from "../ui/treeScreens";

export const BRANCHES = ["configs", "services", "coordination", "cluster", "data"] as const;
export type Branch = (typeof BRANCHES)[number];

/** A readable event in the live tail: a subject and the action that happened to it. */
export interface Story {
  readonly key: string;
  readonly revision: number;
  readonly branch: Branch;
  /** Empty for events outside a namespace. */
  readonly namespace: string;
  readonly subject: string;
  readonly path: string;
  /** The link target, if it cannot be derived from the path. */
  readonly to?: string;
  readonly deed: string;
  /** When the page received the event. Absent for replayed events. */
  readonly heardMillis?: number;
  /** The resource that has further details. */
  readonly more?: More;
}

export type More =
  | { readonly of: "release"; readonly item: string; readonly release: number }
  | { readonly of: "instance"; readonly service: string; readonly id: string };

/** Returns the URL of the page that shows an entry's subject. */
export function addressOf({ path, to }: Pick<Story, "path" | "to">): string {
  return to ?? screenOf(path)?.to ?? treeAddress(path);
}

type Told = Pick<Story, "branch" | "namespace" | "subject" | "deed"> &
  Partial<Pick<Story, "to" | "more">>;

/**
 * Converts tree events to tail entries, in order. One action changes several nodes, so internal
 * events and those implied by another event of the same revision are skipped.
 */
export function tell(events: readonly TreeEvent[], heardMillis?: number): Story[] {
  const stories: Story[] = [];
  for (let begin = 0, end = 0; begin < events.length; begin = end) {
    const revision = events[begin]?.revision ?? 0;
    while (events[end]?.revision === revision) end++;
    const together = new Together(events.slice(begin, end));
    for (const event of together.events) {
      const told = tellOne(event, together);
      if (told === undefined) continue;
      stories.push({
        key: `${revision} ${event.path}`,
        revision,
        path: event.path,
        ...(heardMillis !== undefined && { heardMillis }),
        ...told,
      });
    }
  }
  return stories;
}

/** The events of one revision. */
class Together {
  private kinds: ReadonlyMap<string, TreeEvent["kind"]> | undefined;

  constructor(readonly events: readonly TreeEvent[]) {}

  has(kind: TreeEvent["kind"], path: string): boolean {
    this.kinds ??= new Map(this.events.map((event) => [event.path, event.kind]));
    return this.kinds.get(path) === kind;
  }
}

function tellOne(event: TreeEvent, together: Together): Told | undefined {
  const [branch, ...path] = event.path.split("/").slice(1);
  switch (branch) {
    case "config":
      // Items are reported through their history events, and namespaces through their own node.
      return undefined;
    case "history":
      return ofItem(event, together, path);
    case "services":
      return ofService(event, together, path);
    case "muster":
      return ofMuster(event, together, path);
    default:
      return {
        branch: "data",
        namespace: "",
        subject: event.path,
        deed: event.kind === "attributes" ? "attributes updated" : event.kind,
      };
  }
}

function ofItem(
  event: TreeEvent,
  together: Together,
  [namespace = "", item, release]: readonly string[],
): Told | undefined {
  if (item === undefined || release === undefined || event.kind !== "created") return undefined;
  const name = decodeURIComponent(item);
  const path = `/config/${namespace}/${name}`;
  const number = Number(release.slice(1)) + 1;
  return {
    branch: "configs",
    namespace,
    subject: name,
    deed: together.has("deleted", path)
      ? "deleted"
      : together.has("attributes", path)
        ? "metadata updated"
        : number === 1
          ? "created"
          : "published",
    more: { of: "release", item: name, release: number },
  };
}

const OF_INSTANCES = {
  created: "registered",
  changed: "updated",
  attributes: "status changed",
  deleted: "deregistered",
} as const;

function ofService(
  event: TreeEvent,
  together: Together,
  [namespace = "", service, id]: readonly string[],
): Told | undefined {
  if (service === undefined || together.has("deleted", `/services/${namespace}`)) return undefined;
  const at = { branch: "services", namespace } as const;
  if (id === undefined) {
    // The service node is created with its first instance, which has its own entry.
    return event.kind === "deleted"
      ? { ...at, subject: service, deed: "has no instances" }
      : undefined;
  }
  if (id === ".service") return { ...at, subject: service, deed: "settings updated" };
  return {
    ...at,
    subject: `${service}/${id}`,
    deed: OF_INSTANCES[event.kind],
    ...(event.kind !== "deleted" && { more: { of: "instance", service, id } }),
  };
}

function ofMuster(
  event: TreeEvent,
  together: Together,
  [part, ...path]: readonly string[],
): Told | undefined {
  const [first, second] = path;
  const gone = event.kind === "deleted";
  const at = { branch: "cluster", namespace: "" } as const;
  if (part === "leader") return { ...at, subject: "Cluster", deed: "leader changed" };
  if (first === undefined) return undefined;
  switch (part) {
    case "namespaces":
      return {
        branch: "configs",
        namespace: first,
        subject: `Namespace ${first}`,
        deed: event.kind === "created" || gone ? event.kind : "settings updated",
        to: `/ns/${encodeURIComponent(first)}/configs`,
      };
    case "rollouts":
      return second === undefined || path.length > 2 || together.has("deleted", `/config/${first}`)
        ? undefined
        : {
            branch: "configs",
            namespace: first,
            subject: `Rollout of ${decodeURIComponent(second)}`,
            deed: event.kind === "created" ? "started" : gone ? "ended" : "updated",
            to: `${itemAddress(first, decodeURIComponent(second))}${gone ? "" : "?tab=rollout"}`,
          };
    case "schemas":
      return second === undefined || together.has("deleted", `/config/${first}`)
        ? undefined
        : {
            branch: "configs",
            namespace: first,
            subject: `Schema of ${decodeURIComponent(second)}`,
            deed: gone ? "deleted" : "set",
          };
    case "hosts":
      return {
        ...at,
        subject: `Host ${first}`,
        deed: gone ? "left maintenance" : "is in maintenance",
      };
    case "zones":
      return {
        ...at,
        subject: `Zone ${first}`,
        deed: gone ? "protection ended" : "stopped sending heartbeats",
      };
    case "audit":
      return event.kind === "created" && first === "records" && second !== undefined
        ? { ...at, subject: "Admin actions", deed: "record added", to: "/events?tab=force" }
        : undefined;
    case "coordination":
      return ofCoordination(event, together, path);
    default:
      return undefined;
  }
}

/**
 * For each kind: the prefix of a child node's name, then the action for its creation, deletion and
 * update.
 */
const OF_COORDINATION: Readonly<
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

function ofCoordination(
  event: TreeEvent,
  together: Together,
  [namespace = "", kind = "", name, part]: readonly string[],
): Told | undefined {
  if (name === undefined || part === undefined) return undefined;
  if (together.has("deleted", `/muster/coordination/${namespace}`)) return undefined;
  const known = OF_COORDINATION[kind]?.find(([beginning]) => part.startsWith(beginning));
  const deed =
    event.kind === "created" ? known?.[1] : event.kind === "deleted" ? known?.[2] : known?.[3];
  return deed === undefined
    ? undefined
    : { branch: "coordination", namespace, subject: `${singular(kind)} ${name}`, deed };
}

function singular(kind: string): string {
  const one = kind.replace("-", " ").replace(/s$/, "");
  return one.charAt(0).toUpperCase() + one.slice(1);
}
