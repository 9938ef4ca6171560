import { Navigate, useLocation } from "react-router";
import { useNamespaces } from "../api/namespaces";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { ErrorPage } from "./ErrorPage";
import { redirectOf } from "./redirects";

/** Redirects an unknown URL to the page that it is an alias of, or shows "not found". */
export function UnknownRoute() {
  const target = redirectOf(useLocation().pathname, useDefaultNamespace());
  if (useNamespaces().isLoading) return null;
  return target === undefined ? <ErrorPage /> : <Navigate to={target} replace />;
}
