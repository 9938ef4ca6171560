import { Checkbox, FormGroup } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useMe } from "../api/me";
import { FormDialog } from "../ui/FormDialog";
import { NameField } from "../ui/NameField";
import { notify } from "../ui/notices";
import { useConflict } from "../ui/useConflict";
import { getUser, saveUser, useUsers, type User } from "./api";
import { ConflictAlert, mergeField } from "./conflict";
import { RolePicker } from "./RolePicker";
import { CredentialDialog } from "./CredentialDialog";

/** Creates or edits a user, and shows the password if the server generates one. */
export function UserForm({ user, onClose }: { user?: User; onClose: () => void }) {
  const [name, setName] = useState(user?.name ?? "");
  const [selected, setSelected] = useState<readonly string[]>(user?.roles ?? []);
  const [disabled, setDisabled] = useState(user?.disabled ?? false);
  const [resetPassword, setResetPassword] = useState(false);
  const users = useUsers();
  const me = useMe().data;
  // Resetting your own password would end the session that displays it. Use "Change password"
  // instead.
  const isOwn = me?.kind === "user" && me.name === user?.name;
  // The server also rejects a duplicate name.
  const isTaken = user === undefined && users.data?.some((other) => other.name === name) === true;
  const client = useQueryClient();
  const conflict = useConflict(user, () => getUser(name));
  const { base } = conflict;
  const saving = useMutation({
    mutationFn: () =>
      saveUser(name, base?.revision ?? 0, {
        roles: mergeField([...selected], user?.roles, base?.roles),
        disabled: mergeField(disabled, user?.disabled, base?.disabled),
        drawPassword: resetPassword,
      }),
    onError: conflict.onError,
    onSuccess: ({ password }) => {
      void client.invalidateQueries({ queryKey: ["access"] });
      if (password === undefined) {
        notify(`User ${name} updated`);
        onClose();
      }
    },
  });
  if (saving.data?.password !== undefined) {
    return (
      <CredentialDialog
        kind="password"
        name={name}
        secret={saving.data.password}
        onClose={onClose}
      />
    );
  }
  return (
    <FormDialog
      title={user === undefined ? "New user" : `Edit ${user.name}`}
      action={user === undefined ? "Create" : "Save"}
      isReady={!conflict.newer && name !== "" && !isTaken && selected.length > 0}
      mutation={conflict.newer ? undefined : saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      {user === undefined && (
        <NameField
          id="user-name"
          placeholder="jane"
          value={name}
          validationError={isTaken ? "A user with this name already exists." : ""}
          onChange={setName}
        />
      )}
      <RolePicker id="user" selected={selected} onChange={setSelected} />
      {user !== undefined && !isOwn && (
        <FormGroup role="group" isStack label="Account" fieldId="user-access">
          <Checkbox
            id="user-disabled"
            label="Disabled"
            description="The user cannot sign in"
            isChecked={disabled}
            onChange={(_, checked) => setDisabled(checked)}
          />
          <Checkbox
            id="user-draw"
            label="Reset password"
            description="Generates a new password and shows it once"
            isChecked={resetPassword}
            onChange={(_, checked) => setResetPassword(checked)}
          />
        </FormGroup>
      )}
      {conflict.newer && (
        <ConflictAlert
          onAccept={() => {
            saving.reset();
            conflict.accept();
          }}
        />
      )}
    </FormDialog>
  );
}
