import { encodePath } from "../api/http";
import { itemAddress, serviceAddress } from "./addresses";

/** A link to the dashboard page for the resource that a tree node stores. */
export interface TreeScreen {
  readonly name: string;
  readonly to: string;
}

/** Returns the URL of a node in the tree browser. */
export function treeAddress(path: string): string {
  return path === "/" ? "/tree" : `/tree${encodePath(path)}`;
}

/**
 * Checks whether a ZooKeeper client such as Dubbo owns the node: it is under /config or /services,
 * but in no namespace.
 */
export function isZooKeeperClientNode(
  path: string,
  isUnknown: (namespace: string) => boolean,
): boolean {
  const [branch, name] = path.split("/").slice(1);
  return (branch === "config" || branch === "services") && name !== undefined && isUnknown(name);
}

/**
 * Returns the page for the resource that a node stores, or undefined for client data.
 *
 * @param isUnknown returns true for a namespace that does not exist
 */
export function screenOf(
  path: string,
  isUnknown: (namespace: string) => boolean = () => false,
): TreeScreen | undefined {
  if (isZooKeeperClientNode(path, isUnknown)) return undefined;
  const [branch, namespace, ...rest] = path.split("/").slice(1);
  if (branch === "muster") return screenOfMuster(namespace, rest);
  if (namespace === undefined) return undefined;
  const at = `/ns/${encodeURIComponent(namespace)}`;
  if (branch === "services") {
    const service = rest[0];
    return service === undefined
      ? { name: `Services in ${namespace}`, to: `${at}/services` }
      : { name: `Service ${service}`, to: serviceAddress(namespace, service) };
  }
  if (branch === "config" || branch === "history") {
    // An item's history is a single node, whose name has the slashes encoded.
    const item = branch === "config" ? rest.join("/") : decodeURIComponent(rest[0] ?? "");
    return item === ""
      ? { name: `Configs in ${namespace}`, to: `${at}/configs` }
      : { name: `Config ${item}`, to: itemAddress(namespace, item) };
  }
  return undefined;
}

function screenOfMuster(part: string | undefined, rest: readonly string[]): TreeScreen | undefined {
  if (part === "audit") return { name: "Events", to: "/events" };
  if (part === "leader") return { name: "Members", to: "/cluster" };
  const [namespace, kind, name] = rest;
  if (part !== "coordination" || namespace === undefined) return undefined;
  const at = `/ns/${encodeURIComponent(namespace)}/coordination`;
  if (kind === undefined) return { name: `Coordination in ${namespace}`, to: at };
  if (name === undefined) return { name: `${kind} in ${namespace}`, to: `${at}/${kind}` };
  return { name: `${kind} / ${name}`, to: `${at}/${kind}/${encodeURIComponent(name)}` };
}
