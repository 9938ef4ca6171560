import { Label } from "@patternfly/react-core";
import type { Webhook } from "./api";

/** Shows whether a webhook is failing, and its pending and dropped events. */
export function WebhookStatus({ webhook: { error, pending, dropped } }: { webhook: Webhook }) {
  return (
    <>
      <Label isCompact color={error === undefined ? "grey" : "red"}>
        {error === undefined ? "no errors" : "failing"}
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
