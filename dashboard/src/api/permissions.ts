import type { Schemas } from "./http";
import { useMe } from "./me";

/** The verbs of a grant. None implies another. docs/reference/permissions.md lists them by route. */
export type Verb =
  "read" | "reveal" | "write" | "publish" | "approve" | "register" | "lock" | "admin";

/** Checks a verb on an unencoded resource address, such as `/namespaces/shop/configs/web`. */
export type Check = (verb: Verb, resource: string) => boolean;

export interface Permissions {
  /** Whether the verb is allowed on the resource. */
  readonly can: Check;
  /** Whether it is allowed on the resource or anywhere below, as a "Create" button requires. */
  readonly canWithin: Check;
}

function segmentsOf(address: string): string[] {
  return address.split("/").filter((segment) => segment !== "");
}

function matches(pattern: string, segment: string): boolean {
  return pattern.endsWith("*") ? segment.startsWith(pattern.slice(0, -1)) : pattern === segment;
}

/** Evaluates grants the way the server's `Rights` does. */
export function permissionsOf(grants: readonly Schemas["GrantInfo"][]): Permissions {
  const check = (verb: Verb, resource: string, orBelow: boolean) => {
    const segments = segmentsOf(resource);
    return grants.some(
      ({ verbs, on }) =>
        verbs.includes(verb) &&
        segmentsOf(on).every((pattern, index) => {
          const segment = segments[index];
          return segment === undefined ? orBelow : matches(pattern, segment);
        }),
    );
  };
  return {
    can: (verb, resource) => check(verb, resource, false),
    canWithin: (verb, resource) => check(verb, resource, true),
  };
}

/**
 * The current user's permissions, for hiding actions that the server would reject.
 *
 * Nothing is allowed while they load. If the request for them fails, everything is offered and the
 * server decides.
 */
export function usePermissions(): Permissions {
  const { data, isFetched } = useMe();
  const grants = data?.grants;
  return grants ? permissionsOf(grants) : { can: () => isFetched, canWithin: () => isFetched };
}

/** Whether the current user may apply the verb to the resource. */
export function useCan(verb: Verb, resource: string): boolean {
  return usePermissions().can(verb, resource);
}

/** The address of a namespace or something in it: `resourceIn("shop", "configs", "web/a.yaml")`. */
export function resourceIn(namespace: string, ...path: readonly string[]): string {
  return ["/namespaces", namespace, ...path].join("/");
}
