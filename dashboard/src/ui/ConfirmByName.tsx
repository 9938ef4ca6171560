import { Content, FormGroup, TextInput } from "@patternfly/react-core";
import { useQueryClient } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { FormDialog } from "./FormDialog";
import { ConcurrentChange } from "./ConcurrentChange";
import { useCheckedWrite, type KnownVerdict } from "./harms/useCheckedWrite";

/** Confirms a destructive action by having the user type the resource's name. */
export function ConfirmByName({
  title,
  name,
  action,
  revision = 0,
  changesSince,
  known,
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
  changesSince?: (since: number) => ReactNode;
  /** The verdict of a dry run, if the action changes items. */
  known?: KnownVerdict;
  /** The consequences of the action. */
  children: ReactNode;
  /**
   * Performs the action, conditional on the revision. If it throws, the dialog stays open and shows
   * the error.
   */
  onConfirm: (revision: number, allow: string | undefined) => Promise<unknown>;
  /** Called after success, unless the user has closed the dialog in the meantime. */
  onDone?: () => unknown;
  onClose: () => void;
}) {
  const [typed, setTyped] = useState("");
  const [baseRevision, setBaseRevision] = useState(revision);
  const fieldId = useId();
  const queries = useQueryClient();
  const mutation = useCheckedWrite({
    subject: [name, baseRevision],
    known,
    write: (allow) => onConfirm(baseRevision, allow),
    onDone: () => {
      onClose();
      onDone?.();
    },
    onError: (problem) => {
      // A concurrent write happened, and its event has not arrived yet.
      if (problem.status === 412) void queries.invalidateQueries();
    },
  });
  // A change during the request is the action's own effect.
  const isStale = revision !== baseRevision && !mutation.isPending;
  const isDeleted = revision === 0;
  return (
    <FormDialog
      title={title}
      action={action}
      isReady={typed === name && !isStale}
      isDanger
      mutation={isStale ? { isPending: false, error: null } : mutation}
      check={isStale ? undefined : mutation}
      onSubmit={mutation.submit}
      onClose={onClose}
    >
      <Content>{children}</Content>
      {isStale && (
        <ConcurrentChange
          action={isDeleted ? "Close" : "Continue anyway"}
          onAcknowledge={() => {
            mutation.reset();
            if (isDeleted) onClose();
            else setBaseRevision(revision);
          }}
        >
          {isDeleted ? "It has already been deleted." : changesSince?.(baseRevision)}
        </ConcurrentChange>
      )}
      <FormGroup label={`Type ${name} to confirm`} fieldId={fieldId}>
        <TextInput
          id={fieldId}
          value={typed}
          onChange={(_, value) => setTyped(value)}
          autoComplete="off"
          spellCheck={false}
        />
      </FormGroup>
    </FormDialog>
  );
}
