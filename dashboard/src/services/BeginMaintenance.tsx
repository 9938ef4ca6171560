import { Content, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { notify } from "../ui/notices";
import { formatCount } from "../ui/numbers";
import { beginMaintenance } from "./api";

/** Starts maintenance on a host, which stops traffic to its instances. */
export function BeginMaintenance({
  address: initialAddress = "",
  onClose,
}: {
  address?: string;
  onClose: () => void;
}) {
  const [address, setAddress] = useState(initialAddress);
  const [reason, setReason] = useState("");
  const starting = useMutation({
    mutationFn: () => beginMaintenance(address.trim(), reason.trim()),
    onSuccess: ({ instances }) => {
      notify(`Maintenance started on ${address.trim()} (${formatCount(instances, "instance")})`);
      onClose();
    },
  });
  return (
    <FormDialog
      title="Start maintenance"
      action="Start"
      isReady={address.trim() !== "" && reason.trim() !== ""}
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
      </FormGroup>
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
