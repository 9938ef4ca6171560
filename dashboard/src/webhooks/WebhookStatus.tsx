import { Label } from "@patternfly/react-core";
import type { Webhook } from "./api";

/** Shows whether a webhook is failing or disabled, and its pending and dropped events. */
export function WebhookStatus({ webhook }: { webhook: Webhook }) {
  const { error, disabled, pending, dropped } = webhook;
  const problem = disabled ? "disabled" : "failing";
  return (
    <>
      <Label isCompact color={error === undefined ? "grey" : "red"}>
        {error === undefined ? "no errors" : problem}
      </Label>{" "}
      {pending > 0 && (
        <Label isCompact color="blue">
          {pending} pending
        </Label>
      )}{" "}
      {dropped > 0 && (
        <Label isCompact color="orange">
          {dropped} dropped
        </Label>
      )}
    </>
  );
}
