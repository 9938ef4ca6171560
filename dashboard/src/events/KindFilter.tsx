import { FormSelect, FormSelectOption } from "@patternfly/react-core";

/** Filters by authentication method. */
export function KindFilter({
  value,
  onChange,
}: {
  value: string;
  onChange: (kind: string) => void;
}) {
  return (
    <FormSelect
      aria-label="Authentication method"
      value={value}
      onChange={(_, kind) => onChange(kind)}
    >
      <FormSelectOption value="" label="All identities" />
      <FormSelectOption value="user" label="Users" />
      <FormSelectOption value="token" label="Tokens" />
      <FormSelectOption value="certificate" label="Certificates" />
      <FormSelectOption value="single-sign-on" label="Single sign-on" />
      <FormSelectOption value="sasl" label="SASL" />
      <FormSelectOption value="service-account" label="Service accounts" />
    </FormSelect>
  );
}
