import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions, type Verb } from "../api/permissions";
import { ALL_KINDS } from "../coordination/kinds";

export interface Place {
  readonly name: string;
  /** The route, in which `:namespace` stands for the current namespace. */
  readonly path: string;
  /** Extra search terms for the command palette. */
  readonly words: string;
  /** The permission that the page requires: a verb and a resource. */
  readonly needs?: `${Verb} /${string}`;
  /** Parts of the namespace. The page requires read permission somewhere in one of them. */
  readonly readsAnyOf?: readonly string[];
}

/** Navigation entries grouped under their headings. */
type Places = readonly (readonly [string, readonly Place[]])[];

const PLACES: Places = [
  [
    "",
    [
      {
        name: "Overview",
        path: "/",
        words: "home status alerts health",
        needs: "read /cluster",
      },
      { name: "Namespaces", path: "/namespaces", words: "create delete first steps" },
    ],
  ],
  [
    "Namespace",
    [
      {
        name: "Applications",
        path: "/ns/:namespace/applications",
        words: "profiles compare keys versions",
        needs: "read /namespaces/:namespace/configs",
      },
      {
        name: "Configs",
        path: "/ns/:namespace/configs",
        words: "items settings properties yaml",
        readsAnyOf: ["configs"],
      },
      {
        name: "Change requests",
        path: "/ns/:namespace/changes",
        words: "review approvals publish schedule freeze",
        needs: "read /namespaces/:namespace/configs",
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
        readsAnyOf: ALL_KINDS,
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

/** The pages that the user may open. In an empty cluster, namespace pages lead to the first steps. */
export function usePlaces(namespace: string): Places {
  const isEmpty = useNamespaces().data?.length === 0;
  const groups = PLACES.filter(([title]) => title !== "Namespace" || namespace !== "" || isEmpty);
  const { can, canWithin } = usePermissions();
  const isAllowed = ({ needs, readsAnyOf }: Place) => {
    if (readsAnyOf) {
      return readsAnyOf.some((part) => canWithin("read", resourceIn(namespace, part)));
    }
    if (needs === undefined) return true;
    const [verb, resource] = needs.split(" ") as [Verb, string];
    return can(verb, resource.replace(":namespace", namespace));
  };
  return groups.map(([title, places]) => [title, places.filter(isAllowed)]);
}

/** Returns the URL of a navigation entry in a namespace. */
export function pathIn(place: Place, namespace: string): string {
  if (namespace === "" && place.path.startsWith("/ns/")) return "/namespaces";
  return place.path.replace(":namespace", encodeURIComponent(namespace));
}

/** The namespace in a URL path, if there is one. */
export function namespaceOf(pathname: string): string | undefined {
  const named = /^\/ns\/([^/]+)/.exec(pathname)?.[1];
  if (named === undefined) return undefined;
  try {
    return decodeURIComponent(named);
  } catch {
    // The URL was cut in the middle of an encoded character.
    return named;
  }
}
