import { FormGroup, TextInput } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { useId } from "react";
import { applicationsQuery } from "../../api/applications";
import { useVariantLabels, type ConfigSelection } from "./api";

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
  const applications = useQuery(applicationsQuery(namespace)).data?.applications;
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
    <div className="values-selection" role="group" aria-label={groupLabel}>
      {fields.map(([field, label, example, suggestions]) => (
        <FormGroup key={field} label={label} fieldId={`${id}-${field}`}>
          <TextInput
            id={`${id}-${field}`}
            list={`${id}-${field}-known`}
            autoComplete="off"
            spellCheck={false}
            placeholder={`e.g. ${example}`}
            value={selection[field]}
            onChange={(_, value) => onChange(field, value)}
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
