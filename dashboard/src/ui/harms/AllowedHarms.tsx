import { Alert, Label } from "@patternfly/react-core";
import { effectOf } from "./effects";

interface Props {
  readonly allowed: readonly string[] | undefined;
}

/** Marks a change in a list with the harms that were allowed for it. */
export function AllowedLabels({ allowed = [] }: Props) {
  return allowed.map((harm) => (
    <Label key={harm} isCompact color="orange" title={`The change may ${effectOf(harm)}`}>
      allowed: {harm}
    </Label>
  ));
}

/** Tells a request's reviewers which harms have been allowed for it. */
export function AllowedHarms({ allowed = [] }: Props) {
  if (allowed.length === 0) return null;
  return (
    <Alert isInline component="p" variant="warning" title="This change is allowed to do harm">
      <ul aria-label="Allowed harms">
        {allowed.map((harm) => (
          <li key={harm}>
            <code>{harm}</code>: it may {effectOf(harm)}
          </li>
        ))}
      </ul>
    </Alert>
  );
}
