import { FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { notify } from "../ui/notices";
import { changePassword } from "./api";

const CHARACTERS_MIN = 12;

/** Changes the signed-in user's password. */
export function ChangePassword({ name, onClose }: { name: string; onClose: () => void }) {
  const [old, setOld] = useState("");
  const [password, setPassword] = useState("");
  const [repeated, setRepeated] = useState("");
  const differs = !password.startsWith(repeated);
  const changing = useMutation({
    mutationFn: () => changePassword({ old, password }),
    onSuccess: () => {
      notify("Password changed");
      onClose();
    },
  });
  return (
    <FormDialog
      title="Change password"
      action="Change"
      isReady={old !== "" && password.length >= CHARACTERS_MIN && repeated === password}
      mutation={changing}
      onSubmit={changing.mutate}
      onClose={onClose}
    >
      <FormGroup label="Current password" fieldId="password-old" isRequired>
        <TextInput
          id="password-old"
          type="password"
          autoComplete="current-password"
          value={old}
          onChange={(_, value) => setOld(value)}
        />
      </FormGroup>
      <FormGroup label="New password" fieldId="password-new" isRequired>
        <TextInput
          id="password-new"
          type="password"
          autoComplete="new-password"
          value={password}
          onChange={(_, value) => setPassword(value)}
        />
        <Hint>At least {CHARACTERS_MIN} characters. Your other sessions will be signed out.</Hint>
      </FormGroup>
      <FormGroup label="Confirm password" fieldId="password-repeated" isRequired>
        <TextInput
          id="password-repeated"
          type="password"
          autoComplete="new-password"
          validated={differs ? "error" : "default"}
          value={repeated}
          onChange={(_, value) => setRepeated(value)}
        />
        <Hint>{differs ? "The passwords differ." : "Type the new password again."}</Hint>
      </FormGroup>
      {/* Tells the browser's password manager which account this is. */}
      <input hidden readOnly autoComplete="username" value={name} />
    </FormDialog>
  );
}
