import { useState } from "react";
import { notify } from "../../ui/notices";
import { ConcurrentChange } from "../../ui/ConcurrentChange";
import { useApprovals } from "../requests/api";
import { useProposeRelease } from "../requests/useProposeRelease";
import { hasContent, useItemWrites, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { Comparison } from "./Comparison";
import { ListenerCount } from "./ListenerCount";
import { ReviewDialog } from "./ReviewDialog";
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
  const { rollBack } = useItemWrites(id);
  const propose = useProposeRelease(id);
  const requiresReview = useApprovals(id.namespace) > 0;
  const [message, setMessage] = useState("");
  /** The release that the preview is based on. The user must acknowledge a newer one. */
  const [base, setBase] = useState(newest);
  const isStale = newest.release !== base.release;
  const action = requiresReview ? "Request change" : hasContent(base) ? "Roll back" : "Restore";
  return (
    <ReviewDialog
      title={hasContent(base) ? `Roll back to release ${to.release}` : `Restore ${id.name}`}
      action={action}
      isReady={!isStale}
      message={message}
      onMessage={setMessage}
      onConfirm={async () => {
        if (requiresReview) {
          await propose(to, to, hasContent(base) ? base.revision : 0, message);
          return;
        }
        await rollBack(to, base, message);
        notify(`Restored ${id.name} to release ${to.release}`);
        onClose();
      }}
      onClose={onClose}
    >
      {isStale && (
        <ConcurrentChange action="Compare with latest" onAcknowledge={() => setBase(newest)}>
          <ReleaseDescription release={newest} />
        </ConcurrentChange>
      )}
      <Comparison id={id} from={base} to={to} />
      <ListenerCount id={id} />
    </ReviewDialog>
  );
}
