import { usePermissions, type Verb } from "../api/permissions";
import { NAMESPACE } from "../ui/stored";

export interface Place {
  readonly name: string;
  /** Where it is; `:namespace` stands for the one that is looked at. */
  readonly path: string;
  /** What else people call it, for the command palette. */
  readonly words: string;
  /** The permission that the page requires: a verb and a resource. */
  readonly needs?: `${Verb} /${string}`;
}

/** Screens in groups, as the navigation has them. */
type Places = readonly (readonly [string, readonly Place[]])[];

const PLACES: Places = [
  [
    "",
    [
      {
        name: "Overview",
        path: "/",
        words: "home status alarms health",
        needs: "read /cluster",
      },
      { name: "Namespaces", path: "/namespaces", words: "create delete first steps" },
    ],
  ],
  [
    "Namespace",
    [
      { name: "Configs", path: "/ns/:namespace/configs", words: "items settings properties yaml" },
      {
        name: "Change requests",
        path: "/ns/:namespace/changes",
        words: "review approvals publish schedule freeze",
      },
      {
        name: "Effective",
        path: "/ns/:namespace/effective",
        words: "merged profile origin",
        needs: "read /namespaces/:namespace/configs",
      },
      {
        name: "Services",
        path: "/ns/:namespace/services",
        words: "instances discovery health",
        needs: "read /namespaces/:namespace/services",
      },
      {
        name: "Coordination",
        path: "/ns/:namespace/coordination",
        words: "locks elections semaphores queues counters barriers groups",
      },
    ],
  ],
  [
    "Cluster",
    [
      {
        name: "Members",
        path: "/cluster",
        words: "nodes raft leader disk quorum",
        needs: "read /cluster",
      },
      {
        name: "Clients",
        path: "/clients",
        words: "watchers pollers listeners",
        needs: "read /clients",
      },
      { name: "Tree", path: "/tree", words: "zookeeper nodes data", needs: "read /" },
      {
        name: "Sessions",
        path: "/sessions",
        words: "ephemeral owners ttl",
        needs: "read /sessions",
      },
      {
        name: "Access",
        path: "/access",
        words: "tokens roles rights users permissions",
        needs: "admin /access",
      },
      { name: "Events", path: "/events", words: "audit changes tail log history" },
    ],
  ],
];

/** The screens that one may see, those of a namespace only if there is one. */
export function usePlaces(namespace: string): Places {
  const groups = PLACES.filter(([title]) => title !== "Namespace" || namespace !== "");
  const { can } = usePermissions();
  const isAllowed = ({ needs }: Place) => {
    if (needs === undefined) return true;
    const [verb, resource] = needs.split(" ") as [Verb, string];
    return can(verb, resource.replace(":namespace", namespace));
  };
  return groups.map(([title, places]) => [title, places.filter(isAllowed)]);
}

/** The path of a place in a namespace. */
export function pathIn(place: Place, namespace: string): string {
  return place.path.replace(":namespace", encodeURIComponent(namespace));
}

/** The namespace that an address names; else the one that was looked at last. */
export function namespaceOf(pathname: string): string {
  const named = /^\/ns\/([^/]+)/.exec(pathname)?.[1];
  if (named === undefined) return NAMESPACE.get();
  try {
    return decodeURIComponent(named);
  } catch {
    // An address that was cut in the middle of a character.
    return named;
  }
}
