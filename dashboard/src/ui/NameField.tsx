import { FormGroup, TextInput } from "@patternfly/react-core";
import { Hint } from "./Hint";

/** A required name input, without autocomplete or spell checking. */
export function NameField({
  id,
  label = "Name",
  placeholder,
  value,
  fault = "",
  onChange,
}: {
  id: string;
  label?: string;
  placeholder: string;
  value: string;
  /** Why the name is invalid, or "" if it is valid. */
  fault?: string;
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
        validated={fault === "" ? "default" : "error"}
        onChange={(_, name) => onChange(name)}
      />
      {fault !== "" && <Hint variant="error">{fault}</Hint>}
    </FormGroup>
  );
}
