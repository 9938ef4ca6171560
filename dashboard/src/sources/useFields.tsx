import {
  Checkbox,
  FormGroup,
  FormHelperText,
  HelperText,
  HelperTextItem,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useId } from "react";

type KeyOf<D, V> = { [K in keyof D]: D[K] extends V ? K : never }[keyof D] & string;

/** Returns functions that render the inputs of a draft's fields. */
export function useFields<D>(draft: D, onChange: (draft: D) => void) {
  const id = useId();
  const field = (
    name: KeyOf<D, string>,
    label: string,
    help = "",
    type: "text" | "password" | "number" | "lines" = "text",
  ) => {
    const input = {
      id: id + name,
      value: String(draft[name]),
      spellCheck: false,
      autoComplete: type === "password" ? "new-password" : "off",
      onChange: (_: unknown, value: string) => onChange({ ...draft, [name]: value }),
    };
    return (
      <FormGroup label={label} fieldId={input.id}>
        {type === "lines" ? (
          <TextArea {...input} resizeOrientation="vertical" />
        ) : (
          <TextInput {...input} type={type} />
        )}
        {help !== "" && (
          <FormHelperText>
            <HelperText>
              <HelperTextItem>{help}</HelperTextItem>
            </HelperText>
          </FormHelperText>
        )}
      </FormGroup>
    );
  };
  const checkbox = (name: KeyOf<D, boolean>, label: string) => (
    <Checkbox
      id={id + name}
      label={label}
      isChecked={Boolean(draft[name])}
      onChange={(_, isChecked) => onChange({ ...draft, [name]: isChecked })}
    />
  );
  return { field, checkbox };
}
