import { FormGroup } from "@patternfly/react-core";
import { useId } from "react";
import { UrlTextInput } from "../ui/UrlTextInput";
import { useApplications, useVariantLabels, type Asked } from "./api";

/** Selects an application, profiles and labels, with suggestions from the namespace. */
export function AskedFields({
  of,
  namespace,
  asked,
  onChange,
}: {
  /** The accessible name of the field group. */
  of: string;
  namespace: string;
  asked: Asked;
  onChange: (field: keyof Asked, value: string) => void;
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
      applications?.find(({ name }) => name === asked.app)?.profiles,
    ],
    ["labels", "Labels", "zone=a,tier=gold", labels],
  ] as const;
  return (
    <div className="effective-asked" role="group" aria-label={of}>
      {fields.map(([field, label, example, proposed]) => (
        <FormGroup key={field} label={label} fieldId={`${id}-${field}`}>
          <UrlTextInput
            id={`${id}-${field}`}
            list={`${id}-${field}-known`}
            autoComplete="off"
            spellCheck={false}
            placeholder={`e.g. ${example}`}
            value={asked[field]}
            onChange={(value) => onChange(field, value)}
          />
          <datalist id={`${id}-${field}-known`}>
            {(proposed ?? []).map((value) => (
              <option key={value} value={value} />
            ))}
          </datalist>
        </FormGroup>
      ))}
    </div>
  );
}
