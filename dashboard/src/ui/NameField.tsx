import { FormGroup, TextInput } from "@patternfly/react-core";
import { Hint } from "./Hint";

/** A required name input, without autocomplete or spell checking. */
export function NameField({
  id,
  label = "Name",
  placeholder,
  value,
  validationError = "",
  onChange,
}: {
  id: string;
  label?: string;
  placeholder: string;
  value: string;
  /** Why the name is invalid, or "" if it is valid. */
  validationError?: string;
  onChange: (name: string) => void;
}) {
  return (
    <FormGroup label={label} fieldId={id} isRequired>
      <TextInput
        id={id}
        isRequired
        autoComplete="off"
        spellCheck={false}
        placeholder={placeholder}
        value={value}
        validated={validationError === "" ? "default" : "error"}
        onChange={(_, name) => onChange(name)}
      />
      {validationError !== "" && <Hint variant="error">{validationError}</Hint>}
    </FormGroup>
  );
}
