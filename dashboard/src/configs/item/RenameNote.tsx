import { Link } from "react-router";
import { itemAddress } from "../../ui/addresses";
import type { Release } from "./api";

/** Leads from a name that an item has left to its new one. Shows nothing for another release. */
export function RenameNote({ namespace, release }: { namespace: string; release: Release }) {
  const { renamedTo } = release;
  return (
    renamedTo !== undefined && (
      <p className="muster-message">
        Release {release.release} renamed the item to{" "}
        <Link to={`${itemAddress(namespace, renamedTo)}?tab=history`}>{renamedTo}</Link>, which has
        its whole history.
      </p>
    )
  );
}
