import { useState } from "react";
import { itemPath, type ItemId } from "../../api/items";
import { ConcurrentChange } from "../../ui/ConcurrentChange";
import { PlanDialog } from "../../ui/plan/PlanDialog";
import { hasContent, type Release } from "./api";
import { ListenerCount } from "./ListenerCount";
import { ReleaseDescription } from "./ReleaseDescription";

/** Previews and republishes an old release. If the item is deleted, this restores it. */
export function RollBackDialog({
  id,
  newest,
  to,
  onClose,
}: {
  id: ItemId;
  newest: Release;
  to: Release;
  onClose: () => void;
}) {
  /** The release that the preview is based on. The user must acknowledge a newer one. */
  const [base, setBase] = useState(newest);
  const isStale = newest.release !== base.release;
  return (
    <PlanDialog
      title={hasContent(base) ? `Roll back to release ${to.release}` : `Restore ${id.name}`}
      action={hasContent(base) ? "Roll back" : "Restore"}
      request={{
        route: "namespaces/{namespace}/rollback/{item}",
        path: itemPath(id),
        query: { release: to.release },
        revision: hasContent(base) ? base.revision : 0,
      }}
      isReady={!isStale}
      notes={() => <ListenerCount id={id} />}
      onClose={onClose}
    >
      {isStale && (
        <ConcurrentChange action="Compare with latest" onAcknowledge={() => setBase(newest)}>
          <ReleaseDescription release={newest} />
        </ConcurrentChange>
      )}
    </PlanDialog>
  );
}
