import { Label } from "@patternfly/react-core";
import type { Webhook } from "./api";

/** Shows whether a webhook is failing or disabled, and its pending, failed and dropped events. */
export function WebhookStatus({ webhook }: { webhook: Webhook }) {
  const { error, disabled, pending, failed, dropped } = webhook;
  return (
    <>
      {error !== undefined ? (
        <Label isCompact color="red">
          {disabled ? "disabled" : "failing"}
        </Label>
      ) : (
        failed + dropped === 0 && <Label isCompact>no errors</Label>
      )}{" "}
      {failed > 0 && (
        <Label isCompact color="red">
          {failed} failed
        </Label>
      )}{" "}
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
