import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { serviceKey, type ServiceName } from "../api/instances";
import { FormDialog } from "../ui/FormDialog";
import { CheckFields, useChecksAreOff } from "./CheckFields";
import type { Check } from "./checks";
import { saveCheck } from "./registrations";

/** Adds, changes or removes one health check of a persistent instance. */
export function CheckDialog({
  name,
  id,
  original,
  onClose,
}: {
  name: ServiceName;
  id: string;
  original: Check;
  onClose: () => void;
}) {
  const [check, setCheck] = useState<Check | undefined>(original);
  const areOff = useChecksAreOff();
  const client = useQueryClient();
  const saving = useMutation({
    mutationFn: () => saveCheck({ ...name, id }, original.id, check),
    onSuccess: async () => {
      // Otherwise a dialog that is opened again at once would show, and save, the old check.
      await client.invalidateQueries({ queryKey: serviceKey(name, "instance", id) });
      onClose();
    },
  });
  return (
    <FormDialog
      title={`Check of ${id}`}
      action="Save"
      isReady={!areOff || check === undefined}
      mutation={saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      <CheckFields original={original} check={check} onChange={setCheck} />
    </FormDialog>
  );
}
