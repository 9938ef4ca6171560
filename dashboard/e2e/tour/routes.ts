import { matchRoutes, type RouteObject } from "react-router";
import { routes } from "../../src/routes";

function pathOf({ path }: RouteObject): string {
  return `/${path ?? ""}`;
}

/** Every route of the router, such as `/sessions/:id`. */
export const ROUTES = routes.map(pathOf);

/** Returns the route of an address, or undefined if no page has that address. */
export function routeOf(address: string): string | undefined {
  const match = matchRoutes(routes, address)?.at(-1);
  return match && pathOf(match.route);
}

/** Returns the name that a menu entry's routes share, such as `sessions` or `configs`. */
export function sectionOf(address: string): string {
  const [, first = ""] = address.replace(/^\/ns\/[^/]+/, "").split(/[/?]/);
  return first === "" ? "overview" : first;
}
