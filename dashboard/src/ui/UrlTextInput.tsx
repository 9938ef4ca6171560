import { TextInput, type TextInputProps } from "@patternfly/react-core";
import { useState } from "react";

/**
 * A text input whose value is stored in the URL. URL updates lag behind typing, so the field shows
 * its local text until it loses the focus.
 */
export function UrlTextInput({
  value,
  onChange,
  ...rest
}: Omit<TextInputProps, "value" | "onChange" | "onBlur" | "ref"> & {
  value: string;
  onChange: (value: string) => void;
}) {
  const [typed, setTyped] = useState<string>();
  return (
    <TextInput
      {...rest}
      value={typed ?? value}
      onChange={(_, next) => {
        setTyped(next);
        onChange(next);
      }}
      onBlur={() => setTyped(undefined)}
    />
  );
}
