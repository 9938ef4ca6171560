import { Navigate, useLocation } from "react-router";
import { useNamespaces } from "../api/namespaces";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { Lost } from "./Lost";
import { meantBy } from "./meant";

/** Leads on from an address that no screen has, if it is plain what is meant. */
export function Elsewhere() {
  const meant = meantBy(useLocation().pathname, useDefaultNamespace());
  if (useNamespaces().isLoading) return null;
  return meant === undefined ? <Lost /> : <Navigate to={meant} replace />;
}
