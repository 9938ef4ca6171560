import { Checkbox, Content, FormGroup, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { votersOf, type ClusterStatus } from "../api/cluster";
import { ConfirmByName } from "../ui/ConfirmByName";
import { FormDialog } from "../ui/FormDialog";
import { NameField } from "../ui/NameField";
import { useMembership } from "./api";

export interface MemberDialogProps {
  readonly status: ClusterStatus;
  readonly name: string;
  readonly onClose: () => void;
}

export function AddMember({ onClose }: MemberDialogProps) {
  const [name, setName] = useState("");
  const [address, setAddress] = useState("");
  const [replica, setReplica] = useState(false);
  const { add } = useMembership();
  return (
    <ChangeDialog
      title="Add member"
      action="Add"
      isReady={name !== "" && address !== ""}
      change={() => add(name, { address, replica })}
      onClose={onClose}
    >
      <Content>
        Start the node with an empty data directory and <code>muster.cluster.join=true</code>. It
        joins as a learner and votes once you make it a voter.
      </Content>
      <NameField id="member-name" placeholder="n4" value={name} onChange={setName} />
      <NameField
        id="member-address"
        label="Cluster address"
        placeholder="10.0.0.4:7800"
        value={address}
        onChange={setAddress}
      />
      <Checkbox
        id="member-replica"
        label="Read replica"
        description="Serves clients, but never votes."
        isChecked={replica}
        onChange={(_, checked) => setReplica(checked)}
      />
    </ChangeDialog>
  );
}

export function PromoteMember({ status, name, onClose }: MemberDialogProps) {
  const [replaced, setReplaced] = useState("");
  const { promote } = useMembership();
  return (
    <ChangeDialog
      title={`Make ${name} a voter`}
      action="Make voter"
      change={() => promote(name, replaced)}
      onClose={onClose}
    >
      <FormGroup label="Voter to replace" fieldId="member-replaced">
        <FormSelect
          id="member-replaced"
          value={replaced}
          onChange={(_, voter) => setReplaced(voter)}
        >
          <FormSelectOption value="" label="None: grow the cluster" />
          {votersOf(status).map((voter) => (
            <FormSelectOption key={voter.name} value={voter.name} label={`Remove ${voter.name}`} />
          ))}
        </FormSelect>
      </FormGroup>
    </ChangeDialog>
  );
}

export function TransferLeadership({ name, onClose }: MemberDialogProps) {
  const { transfer } = useMembership();
  return (
    <ChangeDialog
      title={`Transfer leadership to ${name}`}
      action="Transfer"
      change={() => transfer(name)}
      onClose={onClose}
    >
      <Content>Writes wait until the transfer completes.</Content>
    </ChangeDialog>
  );
}

export function RemoveMember({ status, name, onClose }: MemberDialogProps) {
  const { remove } = useMembership();
  return (
    <ConfirmByName
      title={`Remove ${name}`}
      name={name}
      action="Remove"
      onConfirm={() => remove(name)}
      onClose={onClose}
    >
      The node exits, and can rejoin only with an empty data directory.
      {name === status.node && " It serves this page, so continue on another member."}
    </ConfirmByName>
  );
}

function ChangeDialog({
  change,
  isReady = true,
  ...dialog
}: {
  title: string;
  action: string;
  isReady?: boolean;
  change: () => Promise<void>;
  onClose: () => void;
  children: ReactNode;
}) {
  const mutation = useMutation({ mutationFn: change });
  return (
    <FormDialog
      {...dialog}
      isReady={isReady}
      mutation={mutation}
      onSubmit={() => mutation.mutate(undefined, { onSuccess: dialog.onClose })}
    />
  );
}
