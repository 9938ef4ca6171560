import { Checkbox } from "@patternfly/react-core";
import { useId } from "react";
import type { Schemas } from "../../api/http";

type Requests = Schemas["PlannedRollout"]["requests"];

/** Edits the rollout option `requests`. */
export function RequestsField({
  value,
  onChange,
}: {
  value: Requests;
  onChange: (value: Requests) => void;
}) {
  return (
    <Checkbox
      id={useId()}
      label="Ignore failed and slow requests"
      description="For changes that refuse requests on purpose, such as a rate limit."
      isChecked={value === "ignore"}
      onChange={(_, checked) => onChange(checked ? "ignore" : undefined)}
    />
  );
}
