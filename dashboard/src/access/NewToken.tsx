import { FormGroup, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { NameField } from "../ui/NameField";
import { createToken } from "./api";
import { RolePicker } from "./RolePicker";
import { CredentialDialog } from "./CredentialDialog";

const DAY_SECONDS = 86_400;
const LIFETIMES = [
  ["90 days", 90],
  ["30 days", 30],
  ["1 day", 1],
  ["1 year", 365],
  ["Never", 0],
] as const;

/** Creates a token and shows it once. */
export function NewToken({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState("");
  const [selected, setSelected] = useState<readonly string[]>([]);
  const [days, setDays] = useState<number>(LIFETIMES[0][1]);
  const client = useQueryClient();
  const creating = useMutation({
    mutationFn: () =>
      createToken({
        name,
        roles: [...selected],
        ...(days > 0 && { expiresInSeconds: days * DAY_SECONDS }),
      }),
    onSuccess: () => void client.invalidateQueries({ queryKey: ["access"] }),
  });
  if (creating.data) {
    return (
      <CredentialDialog
        kind="token"
        name={creating.data.name}
        secret={creating.data.token}
        onClose={onClose}
      />
    );
  }
  return (
    <FormDialog
      title="New token"
      action="Create"
      isReady={name !== "" && selected.length > 0}
      mutation={creating}
      onSubmit={creating.mutate}
      onClose={onClose}
    >
      <NameField
        id="token-name"

        placeholder="ci"
        value={name}
        onChange={setName}
      />
      <RolePicker id="token" selected={selected} onChange={setSelected} />
      <FormGroup label="Expires after" fieldId="token-days">
        <FormSelect id="token-days" value={days} onChange={(_, value) => setDays(Number(value))}>
          {LIFETIMES.map(([label, value]) => (
            <FormSelectOption key={value} value={value} label={label} />
          ))}
        </FormSelect>
      </FormGroup>
    </FormDialog>
  );
}
