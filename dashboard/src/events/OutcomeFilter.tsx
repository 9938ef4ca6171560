import { FormSelect, FormSelectOption } from "@patternfly/react-core";

/** Filters audit records by outcome. */
export function OutcomeFilter({
  value,
  onChange,
}: {
  value: string;
  onChange: (outcome: string) => void;
}) {
  return (
    <FormSelect aria-label="Outcome" value={value} onChange={(_, outcome) => onChange(outcome)}>
      <FormSelectOption value="" label="All outcomes" />
      <FormSelectOption value="done" label="Done" />
      <FormSelectOption value="refused" label="Refused" />
      <FormSelectOption value="failed" label="Failed" />
      <FormSelectOption value="unknown" label="Unknown" />
    </FormSelect>
  );
}
