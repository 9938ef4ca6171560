import { FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useNamespaces } from "../api/namespaces";

/** Filters by namespace; "" means all. */
export function NamespaceFilter({
  value,
  only,
  onChange,
}: {
  value: string;
  /** Restricts the choice to these namespaces. */
  only?: readonly string[] | undefined;
  onChange: (namespace: string) => void;
}) {
  const { data = [] } = useNamespaces();
  const names = only ?? data.map(({ name }) => name);
  // A deleted namespace can still be in the URL and in past events.
  const options = value === "" || names.includes(value) ? names : [value, ...names];
  return (
    <FormSelect aria-label="Namespace" value={value} onChange={(_, selected) => onChange(selected)}>
      {!only && <FormSelectOption value="" label="All namespaces" />}
      {options.map((name) => (
        <FormSelectOption key={name} value={name} label={name} />
      ))}
    </FormSelect>
  );
}
