import { FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { AuthorField } from "../ui/AuthorField";
import { FormDialog } from "../ui/FormDialog";
import { formatCount } from "../ui/numbers";
import { AUTHOR } from "../ui/stored";
import { endSession, type SessionDetail } from "./api";

/** Ends another client's session. The audit log records the author and the reason. */
export function EndSession({ session, onClose }: { session: SessionDetail; onClose: () => void }) {
  const [message, setMessage] = useState("");
  const client = useQueryClient();
  const ending = useMutation({
    mutationFn: () => endSession(session.id, AUTHOR.get(), message),
    onSuccess: onClose,
    onSettled: () => void client.invalidateQueries({ queryKey: ["sessions"] }),
  });
  return (
    <FormDialog
      title={`End the session of ${session.owner || session.id}?`}
      action="End session"
      isDanger
      mutation={ending}
      onSubmit={ending.mutate}
      onClose={onClose}
    >
      <p>
        This deletes its {formatCount(session.nodes, "ephemeral node")}, and passes its locks to the
        next waiters. Its process may keep running until it notices.
      </p>
      <AuthorField />
      <FormGroup label="Reason" fieldId="end-reason">
        <TextInput id="end-reason" value={message} onChange={(_, value) => setMessage(value)} />
      </FormGroup>
    </FormDialog>
  );
}
