import type { ApplicationSummary } from "../api/applications";
import { permissionsOf, resourceIn, type Verb } from "../api/permissions";
import type { Application } from "./api";
import { profileFileOf } from "./values/targets";

/** Cover the namespace's defaults, including those of profiles and variants that are added later. */
const DEFAULTS = ["application.*", "application-*", "application+*"];

export interface TeamScope {
  /** The items, folders and patterns that the team changes. */
  readonly own: readonly string[];
  /** Those that it only reads. */
  readonly shared: readonly string[];
}

function covers(pattern: string, item: string): boolean {
  return permissionsOf([{ verbs: ["read"], on: pattern }]).can("read", item);
}

/**
 * Finds what an application's team needs. A folder or pattern is used only if it covers no item of
 * another application. There is no pattern for profiles: `cart-*` would also cover `cart-admin.yml`.
 */
export function teamScope(
  { name, items, files, profiles }: Pick<Application, "name" | "items" | "files" | "profiles">,
  all: readonly Pick<ApplicationSummary, "name" | "items">[],
): TeamScope {
  const foreign = all.filter((each) => each.name !== name).flatMap((each) => each.items);
  const isSafe = (pattern: string) => !foreign.some((item) => covers(pattern, item));
  const withoutCovered = (patterns: readonly string[], by: readonly string[]) =>
    [...new Set(patterns)].filter(
      (pattern) =>
        ![...patterns, ...by].some((other) => other !== pattern && covers(other, pattern)),
    );
  const future = items.flatMap((item) =>
    profiles.flatMap((profile) => profileFileOf(item, name, profile) ?? []),
  );
  const own = withoutCovered([...items, ...[name, ...future].filter(isSafe)], []);
  const read = files.filter((file) => !own.includes(file));
  return { own, shared: withoutCovered([...DEFAULTS.filter(isSafe), ...read], own) };
}

/** Returns the grants of a team's role. */
export function teamGrants(namespace: string, app: string, scope: TeamScope, mayReveal: boolean) {
  const grant = (verbs: Verb[], kind: string, name: string) => ({
    verbs,
    on: resourceIn(namespace, kind, name),
  });
  const verbs: Verb[] = ["read", "publish", "approve", ...(mayReveal ? ["reveal" as const] : [])];
  return [
    ...scope.own.map((item) => grant(verbs, "configs", item)),
    ...scope.shared.map((item) => grant(["read"], "configs", item)),
    // A service name cannot contain a slash.
    ...(app.includes("/") ? [] : [grant(["read", "register", "write"], "services", app)]),
  ];
}
