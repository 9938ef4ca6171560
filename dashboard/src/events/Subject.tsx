import { Link } from "react-router";
import { itemAddress, requestAddress, rolloutAddress, serviceAddress } from "../ui/addresses";
import { screenOf } from "../ui/treeScreens";
import { isCoordinationKind } from "./entries";

/** Links an audited resource, such as `namespaces/shop/configs/web/app.yaml`, to its page. */
export function Subject({ subject }: { subject: string }) {
  const to = pageOf(subject);
  return to === undefined ? subject : <Link to={to}>{subject}</Link>;
}

/** Returns the page URL of an audited resource, if it has one. */
export function pageOf(subject: string): string | undefined {
  const [top, namespace = "", kind = "", ...name] = subject.split("/");
  if (top !== "namespaces" || name.length === 0) return undefined;
  switch (kind) {
    case "services":
      return serviceAddress(namespace, name[0] ?? "");
    case "configs":
    case "metadata":
    case "properties":
    case "history":
      return itemAddress(namespace, name.join("/"));
    case "rollouts":
      return rolloutAddress(namespace, name.join("/"));
    case "change-requests":
      return requestAddress(namespace, name.join("/"));
    default:
      return isCoordinationKind(kind)
        ? screenOf(`/muster/coordination/${namespace}/${kind}/${name.join("/")}`)?.to
        : undefined;
  }
}
