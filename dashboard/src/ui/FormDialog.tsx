import {
  Button,
  Form,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  type ModalHeaderProps,
} from "@patternfly/react-core";
import { useId, type ReactNode } from "react";
import type { ApiProblem } from "../api/http";
import { ProblemAlert } from "./Loaded";

/** Focuses the first field instead of the dialog's close button. */
function focusFirstField(form: HTMLFormElement | null): void {
  if (form === null || form.contains(document.activeElement)) return;
  form.querySelector<HTMLElement>("input:enabled, select:enabled, textarea:enabled")?.focus();
}

/** Shows an error that appears at the end of a form that is taller than the dialog. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: "nearest" });
}

/** A modal form. If the submission fails, it stays open and shows the error. */
export function FormDialog({
  title,
  description,
  action,
  isReady = true,
  isDanger = false,
  mutation,
  alternative,
  onSubmit,
  onClose,
  children,
}: {
  title: string;
  description?: ModalHeaderProps["description"];
  /** The label of the submit button. */
  action: string;
  /** Whether the form is complete. */
  isReady?: boolean;
  /** Marks the action as destructive. */
  isDanger?: boolean;
  /** The state of the submission, if it is asynchronous. */
  mutation?: { readonly isPending: boolean; readonly error: ApiProblem | null };
  /** A second way to submit the form. */
  alternative?: { readonly action: string; readonly onSubmit: () => void };
  onSubmit: () => void;
  onClose: () => void;
  children: ReactNode;
}) {
  const form = useId();
  const isPending = mutation?.isPending ?? false;
  const ready = isReady && !isPending;
  return (
    <Modal isOpen variant="small" onClose={onClose} aria-label={title}>
      <ModalHeader
        title={title}
        description={description}
        {...(isDanger && { titleIconVariant: "warning" })}
      />
      <ModalBody>
        <Form
          id={form}
          ref={focusFirstField}
          onSubmit={(event) => {
            event.preventDefault();
            if (ready) onSubmit();
          }}
        >
          {children}
          {mutation?.error && (
            <div ref={reveal}>
              <ProblemAlert problem={mutation.error} />
            </div>
          )}
        </Form>
      </ModalBody>
      <ModalFooter>
        <Button
          type="submit"
          form={form}
          variant={isDanger ? "danger" : "primary"}
          isDisabled={!ready}
          isLoading={isPending}
        >
          {action}
        </Button>
        {alternative && (
          <Button variant="secondary" isDisabled={!ready} onClick={alternative.onSubmit}>
            {alternative.action}
          </Button>
        )}
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}
