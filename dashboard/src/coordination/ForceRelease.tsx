import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { AuthorField } from "../ui/AuthorField";
import { ConfirmByName } from "../ui/ConfirmByName";
import { notify } from "../ui/notices";
import { AUTHOR, useStored } from "../ui/stored";
import { forceRelease } from "./api";
import type { PrimitiveId } from "./kinds";
import type { Claim, SyncKind } from "./sync";

/** Force-releases a claim or removes a waiter. The audit log records the author and reason. */
export function ForceRelease({
  primitive,
  kind,
  claim,
  onClose,
}: {
  primitive: PrimitiveId;
  kind: SyncKind;
  claim: Claim;
  onClose: () => void;
}) {
  const { name } = primitive;
  const [message, setMessage] = useState("");
  const author = useStored(AUTHOR);
  const who = claim.owner || claim.session;
  const holds = claim.token !== undefined;
  return (
    <ConfirmByName
      title={
        holds ? `Force ${who} to release ${name}?` : `Remove ${who} from the queue of ${name}?`
      }
      name={name}
      action={holds ? "Force release" : "Remove"}
      onConfirm={async () => {
        await forceRelease(primitive, kind, claim, author, message);
        notify(holds ? `${name} released` : `${who} removed from the queue`);
      }}
      onClose={onClose}
    >
      <p>
        {holds
          ? "The next waiter acquires it immediately. The current holder may keep running, but writes that use its fencing token will be rejected."
          : "The client's pending request fails. Its session stays open."}
      </p>
      <div className="coordination-reason">
        <AuthorField />
        <FormGroup label="Reason" fieldId="force-why">
          <TextInput id="force-why" value={message} onChange={(_, value) => setMessage(value)} />
        </FormGroup>
      </div>
    </ConfirmByName>
  );
}
