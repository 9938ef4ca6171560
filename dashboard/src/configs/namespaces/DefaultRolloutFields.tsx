import { FormFieldGroup, FormFieldGroupHeader, FormGroup, TextInput } from "@patternfly/react-core";
import type { Schemas } from "../../api/http";
import { Hint } from "../../ui/Hint";
import { NO_CANARY } from "../../ui/plan/canary";
import { RequestsField } from "../../ui/rollout/RequestsField";

type Rollout = Schemas["PlannedRollout"];

const FIELDS = [
  [
    "steps",
    "Canary steps",
    "10:5m,50:10m,100",
    "Steps as percent:duration. Empty publishes to all clients at once.",
  ],
  [
    "bake",
    "Bake time",
    "10m",
    "A change that fails within this time after its publication is rolled back.",
  ],
  [
    "url",
    "Prometheus URL",
    "http://prometheus:9090",
    "Optional. A metric check needs this and the next two fields.",
  ],
  ["query", "Metric query", 'max(error_ratio{instance=~"{{instances}}"})', ""],
  ["max", "Highest passing value", "0.01", ""],
] as const;

type Draft = Readonly<Record<(typeof FIELDS)[number][0], string> & Pick<Rollout, "requests">>;

export function draftOf({ steps, bake = "", metric, requests }: Rollout = NO_CANARY): Draft {
  const { url = "", query = "", max = "" } = metric ?? {};
  return {
    steps: steps === NO_CANARY.steps ? "" : steps,
    bake,
    url,
    query,
    max: String(max),
    requests,
  };
}

function isEmpty(draft: Draft): boolean {
  return FIELDS.every(([field]) => draft[field].trim() === "");
}

/** Returns the setting, which keeps the options that the form lacks. An empty form removes it. */
export function rolloutOf(draft: Draft, before: Rollout | undefined): Rollout {
  const { steps, bake, url, query, max, requests } = draft;
  if (isEmpty(draft)) return NO_CANARY;
  // A missing or malformed limit is sent as null, which the server rejects.
  const metric = { url: url.trim(), query, max: max.trim() === "" ? NaN : Number(max) };
  return {
    ...before,
    requests,
    steps: steps.trim() || NO_CANARY.steps,
    bake: bake.trim() || undefined,
    metric: (url + query + max).trim() === "" ? undefined : metric,
  };
}

/** Edits the canary, the bake time and the metric check of the changes that name none. */
export function DefaultRolloutFields({
  draft,
  onChange,
}: {
  draft: Draft;
  onChange: (draft: Draft) => void;
}) {
  return (
    <FormFieldGroup
      header={
        <FormFieldGroupHeader titleText={{ text: "Default rollout", id: "namespace-rollout" }} />
      }
    >
      {FIELDS.map(([field, label, example, hint]) => (
        <FormGroup key={field} label={label} fieldId={`rollout-${field}`}>
          <TextInput
            id={`rollout-${field}`}
            placeholder={`e.g. ${example}`}
            spellCheck={false}
            value={draft[field]}
            onChange={(_, text) => onChange({ ...draft, [field]: text })}
          />
          {hint && <Hint>{hint}</Hint>}
        </FormGroup>
      ))}
      {!isEmpty(draft) && (
        <RequestsField
          value={draft.requests}
          onChange={(requests) => onChange({ ...draft, requests })}
        />
      )}
    </FormFieldGroup>
  );
}
