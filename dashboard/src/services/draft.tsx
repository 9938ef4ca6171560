import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import type { ApiProblem } from "../api/http";
import { ProblemAlert } from "../ui/Loaded";

export interface Draft<T> {
  readonly value: T;
  readonly edited: boolean;
  /** The revision that it was made of. */
  readonly revision: number;
  /** Whether there is a newer one meanwhile. */
  readonly outdated: boolean;
  readonly edit: (value: T) => void;
  /** Goes on with what was edited, on top of what is there now. */
  readonly rebase: () => void;
  readonly discard: () => void;
}

/** What is being edited: as the server has it, until something is changed here. */
export function useDraft<T>(stored: T, revision: number): Draft<T> {
  const [own, setOwn] = useState<{ readonly value: T; readonly revision: number }>();
  const base = own?.revision ?? revision;
  return {
    value: own === undefined ? stored : own.value,
    edited: own !== undefined,
    revision: base,
    outdated: base !== revision,
    edit: (value) => setOwn({ value, revision: base }),
    rebase: () => setOwn((mine) => mine && { ...mine, revision }),
    discard: () => setOwn(undefined),
  };
}

/** Saves a draft or drops it, and tells if somebody else was faster. */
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
