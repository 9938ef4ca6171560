import { Switch } from "@patternfly/react-core";

/** Sets `invalid=keep`. Its label names that option, because the server's errors recommend it. */
export function KeepInvalidSwitch({
  isChecked,
  onChange,
}: {
  isChecked: boolean;
  onChange: (checked: boolean) => void;
}) {
  return (
    <Switch
      id="keep-invalid"
      label="Store invalid files as they are, or skip them (invalid=keep)"
      isChecked={isChecked}
      onChange={(_, checked) => onChange(checked)}
    />
  );
}
