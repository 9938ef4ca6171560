import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import type { ApiProblem } from "../api/http";
import { ProblemAlert } from "../ui/Loaded";
import { useUnsaved } from "../ui/unsaved";

export interface Draft<T> {
  readonly value: T;
  readonly edited: boolean;
  /** The revision that the draft is based on. */
  readonly revision: number;
  /** Whether the server has a newer revision. */
  readonly outdated: boolean;
  readonly edit: (value: T) => void;
  /** Keeps the edits and bases them on the latest revision. */
  readonly rebase: () => void;
  readonly discard: () => void;
}

/** Tracks edits to a stored value. Until the first edit, the draft follows the server's value. */
export function useDraft<T>(stored: T, revision: number): Draft<T> {
  const [local, setLocal] = useState<{ readonly value: T; readonly revision: number }>();
  useUnsaved(local !== undefined);
  const base = local?.revision ?? revision;
  return {
    value: local === undefined ? stored : local.value,
    edited: local !== undefined,
    revision: base,
    outdated: base !== revision,
    edit: (value) => setLocal({ value, revision: base }),
    rebase: () => setLocal((mine) => mine && { ...mine, revision }),
    discard: () => setLocal(undefined),
  };
}

/** The Save and Discard buttons of a draft, with a warning on a concurrent change. */
export function SaveBar<T>({
  draft,
  saving,
  disabled = false,
  onSave,
}: {
  draft: Draft<T>;
  saving: { readonly isPending: boolean; readonly error: ApiProblem | null };
  disabled?: boolean;
  onSave: () => void;
}) {
  return (
    <div className="services-save">
      {draft.outdated ? (
        <Alert
          component="p"
          isInline
          variant="warning"
          title="Someone else changed these settings while you were editing"
          actionLinks={
            <>
              <Button variant="link" isInline onClick={draft.discard}>
                Load latest
              </Button>
              <Button variant="link" isInline onClick={draft.rebase}>
                Keep my changes
              </Button>
            </>
          }
        />
      ) : (
        saving.error && <ProblemAlert problem={saving.error} />
      )}
      <div className="muster-bar">
        <Button
          isDisabled={!draft.edited || draft.outdated || disabled || saving.isPending}
          isLoading={saving.isPending}
          onClick={onSave}
        >
          Save
        </Button>
        {draft.edited && (
          <Button variant="link" onClick={draft.discard}>
            Discard
          </Button>
        )}
      </div>
    </div>
  );
}
