import { FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useId, useState } from "react";
import { call } from "../api/http";
import { FormDialog } from "../ui/FormDialog";
import { AUTHOR } from "../ui/stored";

export type RestartCommand = "pause" | "unpause" | "continue";

/** Confirms a command, and takes the reason for the audit log. */
export function RestartDialog({
  namespace,
  app,
  command,
  onClose,
}: {
  readonly namespace: string;
  readonly app: string;
  readonly command: RestartCommand;
  readonly onClose: () => void;
}) {
  const id = useId();
  const client = useQueryClient();
  const [message, setMessage] = useState("");
  const query = { author: AUTHOR.get(), message };
  const { send, ...texts } = {
    pause: {
      title: `Pause all restarts in ${namespace}?`,
      description:
        "Muster then restarts no process of any application in this namespace, not even for a rollback.",
      action: "Pause",
      send: () =>
        call("POST", "namespaces/{namespace}/restarts/pause", { path: { namespace }, query }),
    },
    unpause: {
      title: `End the pause in ${namespace}?`,
      description:
        "Muster then restarts the processes of all applications that have opted in and need a restart.",
      action: "End the pause",
      send: () =>
        call("POST", "namespaces/{namespace}/restarts/continue", { path: { namespace }, query }),
    },
    continue: {
      title: `Continue the restarts of ${app}?`,
      description:
        "Muster then takes the application as it is, and no longer waits for missing or failing processes. If the change is at fault, roll it back instead.",
      action: "Continue",
      send: () =>
        call("POST", "namespaces/{namespace}/restarts/{app}/continue", {
          path: { namespace, app },
          query,
        }),
    },
  }[command];
  const mutation = useMutation({
    mutationFn: send,
    onSuccess: () => client.invalidateQueries({ queryKey: ["applications", "detail", namespace] }),
  });
  return (
    <FormDialog
      {...texts}
      isDanger={command === "continue"}
      mutation={mutation}
      onSubmit={() => mutation.mutate(undefined, { onSuccess: onClose })}
      onClose={onClose}
    >
      <FormGroup label="Reason" fieldId={id}>
        <TextInput id={id} value={message} onChange={(_, value) => setMessage(value)} />
      </FormGroup>
    </FormDialog>
  );
}
