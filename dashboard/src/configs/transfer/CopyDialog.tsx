import { FormGroup, FormSelect, FormSelectOption, Switch, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { PlanDialog } from "../../ui/plan/PlanDialog";
import type { PlanRequest } from "../../ui/plan/api";
import { useDebounced } from "../../ui/useDebounced";
import { prefixOf } from "../names";
import { useFolderActions } from "../permissions";
import { KeepInvalidSwitch } from "./KeepInvalidSwitch";

/** Copies items to another namespace. */
export function CopyDialog({
  namespace,
  folder,
  onClose,
}: {
  namespace: string;
  folder: string;
  onClose: () => void;
}) {
  const [target, setTarget] = useState("");
  const [prefix, setPrefix] = useState(prefixOf(folder));
  const [mirror, setMirror] = useState(false);
  const [keepInvalid, setKeepInvalid] = useState(false);
  const debouncedPrefix = useDebounced(prefix, 400);
  const { copyTargets } = useFolderActions(namespace, folder);
  const request: PlanRequest | undefined =
    target === ""
      ? undefined
      : {
          route: "namespaces/{namespace}/copy",
          path: { namespace: target },
          query: {
            from: namespace,
            prefix: debouncedPrefix,
            mode: mirror ? "mirror" : undefined,
            invalid: keepInvalid ? "keep" : undefined,
          },
        };
  return (
    <PlanDialog title={`Copy from ${namespace}`} request={request} onClose={onClose}>
      <FormGroup label="Destination namespace" fieldId="copy-target">
        <FormSelect id="copy-target" value={target} onChange={(_, value) => setTarget(value)}>
          <FormSelectOption value="" label="Select a namespace" isPlaceholder />
          {copyTargets.map(({ name }) => (
            <FormSelectOption key={name} value={name} label={name} />
          ))}
        </FormSelect>
      </FormGroup>
      <FormGroup label="Name prefix" fieldId="copy-prefix">
        <TextInput
          id="copy-prefix"
          placeholder="All items"
          value={prefix}
          onChange={(_, value) => setPrefix(value)}
        />
      </FormGroup>
      <Switch
        id="copy-mirror"
        label="Delete items missing from the source"
        isChecked={mirror}
        onChange={(_, checked) => setMirror(checked)}
      />
      <KeepInvalidSwitch isChecked={keepInvalid} onChange={setKeepInvalid} />
    </PlanDialog>
  );
}
