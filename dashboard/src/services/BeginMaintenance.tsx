import { Alert, Content, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { notify } from "../ui/notices";
import { formatCount } from "../ui/numbers";
import { useDebounced } from "../ui/useDebounced";
import { showWarnings } from "../ui/warnings";
import { beginMaintenance, useMaintenancePreview } from "./api";

const DEBOUNCE_MILLIS = 300;

/** Starts maintenance on a host, after showing which services would lose all of their traffic. */
export function BeginMaintenance({
  address: initialAddress = "",
  onClose,
}: {
  address?: string;
  onClose: () => void;
}) {
  const [address, setAddress] = useState(initialAddress);
  const [reason, setReason] = useState("");
  const previewed = useDebounced(address.trim(), DEBOUNCE_MILLIS);
  const preview = useMaintenancePreview(previewed);
  const isPreviewed = previewed === address.trim() && !preview.isPending;
  const impact = isPreviewed ? preview.data : undefined;
  const starting = useMutation({
    mutationFn: () =>
      beginMaintenance(address.trim(), {
        reason: reason.trim(),
        expectedWarnings: impact && (impact.warnings ?? []),
      }),
    onError: () => void preview.refetch(),
    onSuccess: (result) => {
      notify(
        `Maintenance started on ${address.trim()} (${formatCount(result.instances, "instance")})`,
      );
      showWarnings(result);
      onClose();
    },
  });
  return (
    <FormDialog
      title="Start maintenance"
      action="Start"
      isReady={isPreviewed && reason.trim() !== ""}
      isDanger={impact?.warnings !== undefined}
      mutation={starting}
      onSubmit={starting.mutate}
      onClose={onClose}
    >
      <Content component="p">
        Instances at this address, in all services and namespaces, receive no traffic until you end
        the maintenance. They stay registered.
      </Content>
      <FormGroup label="Address" fieldId="maintenance-address" isRequired>
        <TextInput
          id="maintenance-address"
          value={address}
          onChange={(_, value) => setAddress(value)}
          placeholder="10.0.0.1"
          autoComplete="off"
          autoFocus={initialAddress === ""}
        />
        {impact && <Hint>This address has {formatCount(impact.instances, "instance")}.</Hint>}
        {isPreviewed && preview.error && (
          <Hint variant="warning">The effect is unknown: {preview.error.message}</Hint>
        )}
      </FormGroup>
      {impact?.warnings && (
        <Alert isInline component="p" variant="danger" title="This causes an outage" role="alert">
          <ul aria-label="Stopped services" className="muster-message">
            {impact.warnings.map((warning) => (
              <li key={warning}>{warning}</li>
            ))}
          </ul>
        </Alert>
      )}
      <FormGroup label="Reason" fieldId="maintenance-reason" isRequired>
        <TextInput
          id="maintenance-reason"
          value={reason}
          onChange={(_, value) => setReason(value)}
          placeholder="new disk, until 14:00"
          autoComplete="off"
          autoFocus={initialAddress !== ""}
        />
      </FormGroup>
    </FormDialog>
  );
}
