import { encodePath } from "../api/http";

/** Returns the page URL of a configuration item, or of one of its lines. */
export function itemAddress(namespace: string, name: string, line?: number): string {
  const page = `/ns/${encodeURIComponent(namespace)}/configs/${encodePath(name)}`;
  return line ? `${page}?line=${line}` : page;
}

/** Returns the page URL of a folder of items. The folder "" is the namespace root. */
export function folderAddress(namespace: string, folder: string): string {
  const page = `/ns/${encodeURIComponent(namespace)}/configs`;
  return folder === "" ? page : `${page}?${new URLSearchParams({ in: folder }).toString()}`;
}

/** Returns the URL of the page that controls a rollout: its change request's, or the item's tab. */
export function rolloutAddress(namespace: string, name: string, request?: number): string {
  return request === undefined
    ? `${itemAddress(namespace, name)}?tab=rollout`
    : requestAddress(namespace, request);
}

/** Returns the page URL of an application, or of one of its tabs. */
export function applicationAddress(namespace: string, name: string, tab?: string): string {
  const page = `/ns/${encodeURIComponent(namespace)}/applications/${encodePath(name)}`;
  return tab ? `${page}?tab=${tab}` : page;
}

/** Returns the page URL of a service. */
export function serviceAddress(namespace: string, name: string): string {
  return `/ns/${encodeURIComponent(namespace)}/services/${encodeURIComponent(name)}`;
}

/** Returns the URL of a service's page with one instance's panel open. */
export function instanceAddress(namespace: string, service: string, id: string): string {
  return `${serviceAddress(namespace, service)}?instance=${encodeURIComponent(id)}`;
}

/** Returns the page URL of a change request. */
export function requestAddress(namespace: string, number: number | string): string {
  return `/ns/${encodeURIComponent(namespace)}/changes/${number}`;
}

/** The page of a namespace's Git source. */
export function sourceAddress(namespace: string): string {
  return `/ns/${encodeURIComponent(namespace)}/source`;
}
