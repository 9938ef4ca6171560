import { Content, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { FormDialog } from "./FormDialog";
import { Overtaken } from "./Overtaken";

/** Confirms a destructive action by having the user type the resource's name. */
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
  /** The name to type. */
  name: string;
  /** The label of the confirm button, such as "Delete". */
  action: string;
  /**
   * The resource's current revision. If it changes while the dialog is open, the user must
   * acknowledge that.
   */
  revision?: number;
  /** Describes what changed since a revision. */
  meanwhile?: (since: number) => ReactNode;
  /** The consequences of the action. */
  children: ReactNode;
  /**
   * Performs the action, conditional on the revision. If it throws, the dialog stays open and shows
   * the error.
   */
  onConfirm: (revision: number) => Promise<unknown>;
  /** Called after success, unless the user has closed the dialog in the meantime. */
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
      // A concurrent write happened, and its event has not arrived yet.
      if (problem.status === 412) void queries.invalidateQueries();
    },
  });
  // A change during the request is the action's own effect.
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
