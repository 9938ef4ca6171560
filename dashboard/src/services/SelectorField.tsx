import { TextInput } from "@patternfly/react-core";
import { useState } from "react";

/** A label selector input. It commits on Enter or blur, so that no partial selector is sent. */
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
    <TextInput
      aria-label={label}
      className="muster-mono services-selector"
      placeholder="version=2.1, !tag.canary"
      value={typing ?? value}
      onChange={(_, next) => setTyping(next)}
      onBlur={finish}
      onKeyDown={(event) => {
        if (event.key === "Enter") finish();
      }}
      spellCheck={false}
      autoComplete="off"
    />
  );
}
