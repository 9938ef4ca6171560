import { Content, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { FormDialog } from "./FormDialog";
import { Overtaken } from "./Overtaken";

/** Asks before something is destroyed: the button works once its name has been typed. */
export function ConfirmByName({
  title,
  name,
  action,
  revision = 0,
  meanwhile,
  children,
  onConfirm,
  onDone,
  onClose,
}: {
  title: string;
  /** What is to be typed. */
  name: string;
  /** What the button says, such as "Delete". */
  action: string;
  /** Of what is destroyed, as it is now. Nothing goes that came after the dialog was opened, unless it was seen. */
  revision?: number;
  /** What somebody did to it since a revision. */
  meanwhile?: (since: number) => ReactNode;
  /** What will happen, and what it costs. */
  children: ReactNode;
  /** Does it, if that revision is still the newest; what it throws is shown, and the dialog stays. */
  onConfirm: (revision: number) => Promise<unknown>;
  /** Where that leads to; whoever has closed the dialog meanwhile is left where they are. */
  onDone?: () => unknown;
  onClose: () => void;
}) {
  const [typed, setTyped] = useState("");
  const [seen, setSeen] = useState(revision);
  const field = useId();
  const queries = useQueryClient();
  const doing = useMutation({
    mutationFn: () => onConfirm(seen),
    onError: (problem) => {
      // Somebody was faster than the news of it.
      if (problem.status === 412) void queries.invalidateQueries();
    },
  });
  // What changes while it is being done is this.
  const overtaken = revision !== seen && !doing.isPending;
  const gone = revision === 0;
  const confirm = () =>
    doing.mutate(undefined, {
      onSuccess: () => {
        onClose();
        onDone?.();
      },
    });
  return (
    <FormDialog
      title={title}
      action={action}
      isReady={typed === name && !overtaken}
      isDanger
      doing={overtaken ? { isPending: false, error: null } : doing}
      onSubmit={confirm}
      onClose={onClose}
    >
      <Content>{children}</Content>
      {overtaken && (
        <Overtaken
          action={gone ? "Close" : "Continue anyway"}
          onSeen={() => {
            doing.reset();
            if (gone) onClose();
            else setSeen(revision);
          }}
        >
          {gone ? "It has already been deleted." : meanwhile?.(seen)}
        </Overtaken>
      )}
      <FormGroup label={`Type ${name} to confirm`} fieldId={field}>
        <TextInput
          id={field}
          value={typed}
          onChange={(_, value) => setTyped(value)}
          autoComplete="off"
          spellCheck={false}
        />
      </FormGroup>
    </FormDialog>
  );
}
