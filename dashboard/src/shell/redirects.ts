/** URLs that users guess or derive from API paths, and the pages that they redirect to. */
const REDIRECTS: readonly (readonly [RegExp, string])[] = [
  [/^\/namespaces\/(.+)$/, "/ns/$1"],
  [/^\/ns$/, "/namespaces"],
  [/^\/ns\/([^/]+)$/, "/ns/$1/configs"],
  [/^\/ns\/([^/]+)\/change-requests(\/.+)?$/, "/ns/$1/changes$2"],
  [/^\/ns\/([^/]+)\/(?:items|rollouts|history)$/, "/ns/$1/configs"],
  [/^\/ns\/([^/]+)\/rollouts\/(.+)$/, "/ns/$1/configs/$2?tab=rollout"],
  [/^\/ns\/([^/]+)\/history\/(.+)$/, "/ns/$1/configs/$2?tab=history"],
  [/^\/overview$/, "/"],
  [/^\/(?:members|nodes)$/, "/cluster"],
  [/^\/audit$/, "/events?tab=audit"],
  [/^\/changes$/, "/events?tab=configs"],
];

/** Namespace pages whose URL lacks the namespace. */
const NAMESPACE_PAGES = /^\/(configs|change-requests|effective|services|coordination)$/;

/**
 * Returns the redirect target for an unknown URL, if there is one.
 *
 * @param namespace the default namespace, or "" if there is none
 */
export function redirectOf(pathname: string, namespace: string): string | undefined {
  const path = pathname.replace(/\/+$/, "");
  if (NAMESPACE_PAGES.test(path)) {
    return namespace === "" ? "/namespaces" : `/ns/${encodeURIComponent(namespace)}${path}`;
  }
  const [pattern, screen] = REDIRECTS.find(([each]) => each.test(path)) ?? [];
  return pattern && screen && path.replace(pattern, screen);
}
