import { FormGroup, TextInput } from "@patternfly/react-core";
import { useId } from "react";
import { useSignedIn } from "../api/me";
import { AUTHOR, useStored } from "./stored";

/** Asks an anonymous user for the name to record as author. Renders nothing once signed in. */
export function AuthorField({ isRequired = false }: { isRequired?: boolean }) {
  const id = useId();
  const author = useStored(AUTHOR);
  if (useSignedIn()) return null;
  return (
    <FormGroup label="Your name" fieldId={id} isRequired={isRequired}>
      <TextInput
        id={id}
        isRequired={isRequired}
        maxLength={64}
        value={author}
        onChange={(_, value) => AUTHOR.set(value)}
      />
    </FormGroup>
  );
}
