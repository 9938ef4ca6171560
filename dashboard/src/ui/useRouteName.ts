import { useLocation } from "react-router";

/**
 * Returns the name that ends the page's URL. The router's parameters cannot be used for a name,
 * because they decode it twice, which turns `a%2Fb` into `a/b`.
 *
 * @param prefix the route up to the name, such as `ns/:namespace/configs`
 */
export function useRouteName(prefix: string): string {
  const segments = useLocation().pathname.split("/").filter(Boolean);
  const encoded = segments.slice(prefix.split("/").length).join("/");
  try {
    return decodeURIComponent(encoded);
  } catch {
    return encoded; // A typed URL can have a percent sign that is not an escape.
  }
}
