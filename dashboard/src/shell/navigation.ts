import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions, type Verb } from "../api/permissions";
import { ALL_KINDS } from "../coordination/kinds";

export interface NavEntry {
  readonly name: string;
  /** The route, in which `:namespace` stands for the current namespace. */
  readonly path: string;
  /** Extra search terms for the command palette. */
  readonly keywords: string;
  /** The permission that the page requires: a verb and a resource. */
  readonly needs?: `${Verb} /${string}`;
  /** Resource types, such as `configs`. Read permission within one of them is enough for the page. */
  readonly readsAnyOf?: readonly string[];
}

/** Navigation entries grouped under their headings. */
type NavGroups = readonly (readonly [string, readonly NavEntry[]])[];

const NAVIGATION: NavGroups = [
  [
    "",
    [
      {
        name: "Overview",
        path: "/",
        keywords: "home status alerts health",
        needs: "read /cluster",
        readsAnyOf: ["configs", "services"],
      },
      { name: "Inbox", path: "/inbox", keywords: "reviews approve waiting my requests" },
      { name: "Search", path: "/search", keywords: "find keys values addresses" },
      { name: "Namespaces", path: "/namespaces", keywords: "create delete first steps" },
    ],
  ],
  [
    "Namespace",
    [
      {
        name: "Applications",
        path: "/ns/:namespace/applications",
        keywords: "effective values profiles compare processes timeline rollback",
        readsAnyOf: ["configs"],
      },
      {
        name: "Timeline",
        path: "/ns/:namespace/timeline",
        keywords: "undo incident outages deployments",
        readsAnyOf: ["configs", "services"],
      },
      {
        name: "Configs",
        path: "/ns/:namespace/configs",
        keywords: "items settings properties yaml",
        readsAnyOf: ["configs"],
      },
      {
        name: "Change requests",
        path: "/ns/:namespace/changes",
        keywords: "review approvals publish schedule freeze",
        readsAnyOf: ["configs"],
      },
      {
        name: "Git source",
        path: "/ns/:namespace/source",
        keywords: "repository branch commit sync drift",
        needs: "read /namespaces/:namespace/configs",
      },
      {
        name: "Services",
        path: "/ns/:namespace/services",
        keywords: "instances discovery health",
        readsAnyOf: ["services"],
      },
      {
        name: "Migration",
        path: "/ns/:namespace/migration",
        keywords: "bridges eureka consul nacos kubernetes registry moved",
        needs: "read /namespaces/:namespace/services",
      },
      {
        name: "Regions",
        path: "/ns/:namespace/regions",
        keywords: "bridges lag standby failover",
        needs: "read /namespaces/:namespace/services",
      },
      {
        name: "Coordination",
        path: "/ns/:namespace/coordination",
        keywords: "locks elections semaphores queues counters barriers groups",
        readsAnyOf: ALL_KINDS,
      },
      {
        name: "Webhooks",
        path: "/ns/:namespace/webhooks",
        keywords: "notifications slack deliveries",
        needs: "admin /namespaces/:namespace",
      },
    ],
  ],
  [
    "Cluster",
    [
      {
        name: "Members",
        path: "/cluster",
        keywords: "nodes raft leader disk quorum",
        needs: "read /cluster",
      },
      {
        name: "Clients",
        path: "/clients",
        keywords: "watchers pollers listeners readers protocols libraries",
        needs: "read /clients",
        readsAnyOf: ["configs", "services"],
      },
      { name: "Tree", path: "/tree", keywords: "zookeeper nodes data", needs: "read /" },
      {
        name: "Sessions",
        path: "/sessions",
        keywords: "ephemeral owners ttl",
        needs: "read /sessions",
      },
      {
        name: "Access",
        path: "/access",
        keywords: "tokens roles rights users permissions",
        needs: "admin /access",
      },
      { name: "Events", path: "/events", keywords: "audit changes tail log history" },
    ],
  ],
];

/**
 * Returns the pages that the user may open. In an empty cluster, namespace pages link to the
 * getting-started guide.
 */
export function useNavGroups(namespace: string): NavGroups {
  const isEmpty = useNamespaces().data?.length === 0;
  const groups = NAVIGATION.filter(
    ([title]) => title !== "Namespace" || namespace !== "" || isEmpty,
  );
  const { can, canWithin } = usePermissions();
  const isAllowed = ({ needs, readsAnyOf }: NavEntry) => {
    if (readsAnyOf?.some((part) => canWithin("read", resourceIn(namespace, part)))) return true;
    if (needs === undefined) return readsAnyOf === undefined;
    const [verb, resource] = needs.split(" ") as [Verb, string];
    return can(verb, resource.replace(":namespace", namespace));
  };
  return groups.map(([title, navItems]) => [title, navItems.filter(isAllowed)]);
}

/** Returns the URL of a navigation entry in a namespace. */
export function navPath(navItem: NavEntry, namespace: string): string {
  if (namespace === "" && navItem.path.startsWith("/ns/")) return "/namespaces";
  return navItem.path.replace(":namespace", encodeURIComponent(namespace));
}

/** The namespace in a URL path, if there is one. */
export function namespaceOf(pathname: string): string | undefined {
  const encoded = /^\/ns\/([^/]+)/.exec(pathname)?.[1];
  if (encoded === undefined) return undefined;
  try {
    return decodeURIComponent(encoded);
  } catch {
    // The URL was cut in the middle of an encoded character.
    return encoded;
  }
}
