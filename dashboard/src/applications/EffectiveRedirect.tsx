import { Navigate, useParams, useSearchParams } from "react-router";
import { applicationAddress } from "../ui/addresses";
import { encodeColumn } from "./values/columns";

/** Turns a link to the former page "Effective" into the same view of the application's values. */
export function EffectiveRedirect() {
  const { namespace = "" } = useParams();
  const [old] = useSearchParams();
  const search = new URLSearchParams();
  for (const side of ["", "2"]) {
    const [app = "", profile = "", labels = ""] = ["app", "profile", "labels"].map(
      (name) => old.get(name + side) ?? "",
    );
    if (app !== "") search.append("column", encodeColumn({ app, profile, labels }));
  }
  for (const name of ["key", "search", "only"]) {
    const value = old.get(name);
    if (value) search.set(name, value);
  }
  const pathname = applicationAddress(namespace, old.get("app") ?? "").replace(/\/$/, "");
  return <Navigate to={{ pathname, search: search.toString() }} replace />;
}
