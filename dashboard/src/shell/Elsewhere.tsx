import { Navigate, useLocation } from "react-router";
import { useNamespaces } from "../api/namespaces";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { Lost } from "./Lost";
import { meantBy } from "./meant";

/** Redirects an unknown URL to the page that it is an alias of, or shows "not found". */
export function Elsewhere() {
  const meant = meantBy(useLocation().pathname, useDefaultNamespace());
  if (useNamespaces().isLoading) return null;
  return meant === undefined ? <Lost /> : <Navigate to={meant} replace />;
}
