import { ConcurrentChange } from "../ui/ConcurrentChange";
import { reveal } from "../ui/reveal";

/**
 * Returns the value to save. A field that the user has not edited takes its latest value, so that a
 * save after a conflict never restores access that somebody else has just removed.
 */
export function mergeField<T>(typed: T, opened: T | undefined, latest: T | undefined): T {
  return JSON.stringify(typed) === JSON.stringify(opened) ? (latest ?? typed) : typed;
}

/** Says that a role or a user has changed since its form was opened. */
export function ConflictAlert({ onAccept }: { onAccept: () => void }) {
  return (
    <div ref={reveal}>
      <ConcurrentChange action="Keep my changes" onAcknowledge={onAccept}>
        Nothing was saved. If you save again, the fields that you edited replace the new values, and
        the others stay.
      </ConcurrentChange>
    </div>
  );
}
