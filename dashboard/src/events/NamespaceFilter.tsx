import { FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useNamespaces } from "../api/namespaces";

/** Narrows to one namespace; "" is all. */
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
  // One that was deleted is still in the address, and in what happened.
  const options = value === "" || names.includes(value) ? names : [value, ...names];
  return (
    <FormSelect aria-label="Namespace" value={value} onChange={(_, chosen) => onChange(chosen)}>
      {!only && <FormSelectOption value="" label="All namespaces" />}
      {options.map((name) => (
        <FormSelectOption key={name} value={name} label={name} />
      ))}
    </FormSelect>
  );
}
