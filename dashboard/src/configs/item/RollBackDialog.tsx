import { useState } from "react";
import { notify } from "../../ui/notices";
import { Overtaken } from "../../ui/Overtaken";
import { useApprovals } from "../requests/api";
import { useAskForRelease } from "../requests/useAsk";
import { isThere, useWrites, type ItemId, type Release } from "./api";
import { Comparison } from "./Comparison";
import { Followers } from "./Followers";
import { ReviewDialog } from "./ReviewDialog";
import { Named } from "./Told";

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
  const { rollBack } = useWrites(id);
  const ask = useAskForRelease(id);
  const isReviewed = useApprovals(id.namespace) > 0;
  const [message, setMessage] = useState("");
  /** The release that the preview is based on. The user must acknowledge a newer one. */
  const [seen, setSeen] = useState(newest);
  const overtaken = newest.release !== seen.release;
  const action = isReviewed ? "Request change" : isThere(seen) ? "Roll back" : "Restore";
  return (
    <ReviewDialog
      title={isThere(seen) ? `Roll back to release ${to.release}` : `Restore ${id.name}`}
      action={action}
      isReady={!overtaken}
      message={message}
      onMessage={setMessage}
      onConfirm={async () => {
        if (isReviewed) {
          await ask(to, to, isThere(seen) ? seen.revision : 0, message);
          return;
        }
        await rollBack(to, seen, message);
        notify(`Restored ${id.name} to release ${to.release}`);
        onClose();
      }}
      onClose={onClose}
    >
      {overtaken && (
        <Overtaken action="Compare with latest" onSeen={() => setSeen(newest)}>
          <Named release={newest} />
        </Overtaken>
      )}
      <Comparison id={id} from={seen} to={to} />
      <Followers id={id} />
    </ReviewDialog>
  );
}
