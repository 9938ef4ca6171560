import { FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { call } from "../api/http";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { notify } from "../ui/notices";
import { SYNC_ROUTES, syncPath } from "./api";
import type { PrimitiveId } from "./kinds";
import type { Sync, SyncKind } from "./sync";

/** Edits the settings of a lock, election or semaphore. */
export function SyncSettings({
  primitive,
  kind,
  sync,
  onClose,
}: {
  primitive: PrimitiveId;
  kind: SyncKind;
  sync: Sync;
  onClose: () => void;
}) {
  const [delay, setDelay] = useState(String(sync.lockDelaySeconds));
  const [permits, setPermits] = useState(String(sync.permits ?? ""));
  const saving = useMutation({
    mutationFn: () =>
      call("PUT", SYNC_ROUTES[kind], {
        path: syncPath(primitive),
        body: {
          lockDelaySeconds: Number(delay),
          ...(sync.permits !== undefined && { permits: Number(permits) }),
        },
      }),
    onSuccess: () => {
      notify(`Settings saved for ${primitive.name}`);
      onClose();
    },
  });
  return (
    <FormDialog
      title={`Settings for ${primitive.name}`}
      action="Save"
      mutation={saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      {sync.permits !== undefined && (
        <NumberField
          id="permits"
          label="Permits"
          value={permits}
          onChange={setPermits}
          help="An increase applies immediately. A decrease applies as holders release permits."
        />
      )}
      <NumberField
        id="lock-delay"
        label="Lock delay (seconds)"
        value={delay}
        onChange={setDelay}
        help="How long to block acquisition after a holder's session expires. Applies to future holders."
      />
    </FormDialog>
  );
}

function NumberField({
  id,
  label,
  value,
  onChange,
  help,
}: {
  id: string;
  label: string;
  value: string;
  onChange: (value: string) => void;
  help: string;
}) {
  return (
    <FormGroup label={label} fieldId={id} isRequired>
      <TextInput
        id={id}
        type="number"
        min={0}
        isRequired
        value={value}
        onChange={(_, next) => onChange(next)}
      />
      <Hint>{help}</Hint>
    </FormGroup>
  );
}
