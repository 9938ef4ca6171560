import { FormGroup, Label, Title } from "@patternfly/react-core";
import { useId } from "react";
import { Hint } from "../../ui/Hint";
import { ProblemAlert } from "../../ui/Loaded";
import { UrlTextInput } from "../../ui/UrlTextInput";
import { useDebounced } from "../../ui/useDebounced";
import { useUrlState } from "../../ui/useUrlState";
import type { ItemId } from "../../api/items";
import { useTargeting } from "./rollout";

const DEBOUNCE_MILLIS = 350;

/** Tests whether a client would receive the canary, and shows the server's explanation. */
export function TargetingTest({ id }: { id: ItemId }) {
  const field = useId();
  const [client, setClient] = useUrlState("client");
  const [labels, setLabels] = useUrlState("labels");
  const [address, setAddress] = useUrlState("address");
  const { data, error } = useTargeting(id, {
    client: useDebounced(client, DEBOUNCE_MILLIS),
    labels: useDebounced(labels, DEBOUNCE_MILLIS),
    address: useDebounced(address, DEBOUNCE_MILLIS),
  });
  const invalidField = error?.body.parameter;
  const fields = [
    ["client", "Client name", "cart-1", client, setClient],
    ["labels", "Client labels", "zone=a,version=2", labels, setLabels],
    ["address", "Client address", "10.1.0.7", address, setAddress],
  ] as const;
  return (
    <section className="item-targeting" aria-labelledby={field}>
      <Title id={field} headingLevel="h2" size="md">
        Test targeting
      </Title>
      <div className="item-targeting-fields">
        {fields.map(([name, label, example, value, onChange]) => (
          <FormGroup key={name} label={label} fieldId={`${field}-${name}`}>
            <UrlTextInput
              id={`${field}-${name}`}
              autoComplete="off"
              spellCheck={false}
              placeholder={`e.g. ${example}`}
              value={value}
              validated={invalidField === name ? "error" : "default"}
              onChange={onChange}
            />
            {error && invalidField === name && <Hint variant="error">{error.message}</Hint>}
          </FormGroup>
        ))}
      </div>
      {error && invalidField === undefined && <ProblemAlert problem={error} />}
      <p role="status" className="item-verdict">
        {data ? (
          <>
            <Label color={data.given ? "green" : "grey"}>
              {data.given ? "Targeted" : "Not targeted"}
            </Label>{" "}
            {data.why}
          </>
        ) : (
          <span className="muster-subtle">
            Enter a name, labels or an address to check whether a client receives the canary.
          </span>
        )}
      </p>
    </section>
  );
}
