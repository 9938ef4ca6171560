import {
  Button,
  Form,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  type ModalHeaderProps,
} from "@patternfly/react-core";
import { useId, useState, type ReactNode } from "react";
import type { ApiProblem } from "../api/http";
import { HarmAlert } from "./harms/HarmAlert";
import type { CheckedWrite } from "./harms/useCheckedWrite";
import { ProblemAlert } from "./Loaded";
import { reveal } from "./reveal";
import { useUnsaved } from "./unsaved";

/** Focuses the first field instead of the dialog's close button. */
function focusFirstField(form: HTMLFormElement | null): void {
  if (form === null || form.contains(document.activeElement)) return;
  form.querySelector<HTMLElement>("input:enabled, select:enabled, textarea:enabled")?.focus();
}

/**
 * A modal form. If the submission fails, it stays open and shows the error. Once the user has typed
 * into a text area, every way out but Cancel asks first.
 */
export function FormDialog({
  title,
  description,
  action,
  isReady = true,
  isDanger = false,
  mutation,
  check,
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
  /** Shows the verdict on a change of items, and disables the action until its harms are allowed. */
  check?: CheckedWrite;
  /** A second way to submit the form. */
  alternative?: { readonly action: string; readonly onSubmit: () => void };
  onSubmit: () => void;
  onClose: () => void;
  children: ReactNode;
}) {
  const form = useId();
  const isPending = mutation?.isPending ?? false;
  const ready = isReady && !isPending && check?.isAllowed !== false;
  const [hasText, setHasText] = useState(false);
  // A successful submission may go to another page.
  const mayClose = useUnsaved(hasText && !isPending);
  return (
    <Modal isOpen variant="small" onClose={() => mayClose() && onClose()} aria-label={title}>
      <ModalHeader
        title={title}
        description={description}
        {...(isDanger && { titleIconVariant: "warning" })}
      />
      <ModalBody>
        <Form
          id={form}
          ref={focusFirstField}
          onChange={({ target }) => target instanceof HTMLTextAreaElement && setHasText(true)}
          onSubmit={(event) => {
            event.preventDefault();
            if (ready) onSubmit();
          }}
        >
          {children}
          {check && <HarmAlert check={check} />}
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
