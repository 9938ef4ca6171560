import { FormGroup } from "@patternfly/react-core";
import { useId } from "react";
import { UrlTextInput } from "../../ui/UrlTextInput";
import { useApplications, useVariantLabels, type ConfigSelection } from "./api";

/** Selects an application, profiles and labels, with suggestions from the namespace. */
export function SelectionFields({
  groupLabel,
  namespace,
  selection,
  onChange,
}: {
  /** The accessible name of the field group. */
  groupLabel: string;
  namespace: string;
  selection: ConfigSelection;
  onChange: (field: keyof ConfigSelection, value: string) => void;
}) {
  const id = useId();
  const applications = useApplications(namespace).data?.applications;
  const labels = useVariantLabels(namespace).data;
  const fields = [
    ["app", "Application", "checkout", applications?.map(({ name }) => name)],
    [
      "profile",
      "Profiles",
      "prod,eu",
      applications?.find(({ name }) => name === selection.app)?.profiles,
    ],
    ["labels", "Labels", "zone=a,tier=gold", labels],
  ] as const;
  return (
    <div className="effective-selection" role="group" aria-label={groupLabel}>
      {fields.map(([field, label, example, suggestions]) => (
        <FormGroup key={field} label={label} fieldId={`${id}-${field}`}>
          <UrlTextInput
            id={`${id}-${field}`}
            list={`${id}-${field}-known`}
            autoComplete="off"
            spellCheck={false}
            placeholder={`e.g. ${example}`}
            value={selection[field]}
            onChange={(value) => onChange(field, value)}
          />
          <datalist id={`${id}-${field}-known`}>
            {(suggestions ?? []).map((value) => (
              <option key={value} value={value} />
            ))}
          </datalist>
        </FormGroup>
      ))}
    </div>
  );
}
