import { Link } from "react-router";
import { itemAddress } from "../../ui/addresses";
import type { Release } from "./api";

/** Links the release of a rename to the history of the item's other name. */
export function RenameNote({ namespace, release }: { namespace: string; release: Release }) {
  const { renamedFrom, renamedTo } = release;
  const other = renamedFrom ?? renamedTo;
  return (
    other !== undefined && (
      <p className="muster-message">
        Release {release.release} renamed the item {renamedFrom === undefined ? "to" : "from"}{" "}
        <Link to={`${itemAddress(namespace, other)}?tab=history`}>{other}</Link>, which has its{" "}
        {renamedFrom === undefined ? "later" : "earlier"} releases.
      </p>
    )
  );
}
