import { TextInput, type TextInputProps } from "@patternfly/react-core";
import { useState } from "react";

/** A label selector input. */
export function SelectorInput(props: Omit<TextInputProps, "ref">) {
  return (
    <TextInput
      className="muster-mono services-selector"
      placeholder="version=2.1, !tag.canary"
      spellCheck={false}
      autoComplete="off"
      {...props}
    />
  );
}

/** The selector of a filter. It commits on Enter or blur, so that no partial selector is sent. */
export function SelectorField({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  const [typing, setTyping] = useState<string>();
  const finish = () => {
    if (typing !== undefined && typing.trim() !== value) onChange(typing.trim());
    setTyping(undefined);
  };
  return (
    <SelectorInput
      aria-label={label}
      value={typing ?? value}
      onChange={(_, next) => setTyping(next)}
      onBlur={finish}
      onKeyDown={(event) => {
        if (event.key === "Enter") finish();
      }}
    />
  );
}
