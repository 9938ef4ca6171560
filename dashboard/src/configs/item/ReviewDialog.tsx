import {
  Button,
  Form,
  FormGroup,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  TextInput,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useId, useState, type ReactNode } from "react";
import { AuthorField } from "../../ui/AuthorField";
import { ProblemAlert } from "../../ui/Loaded";
import { AUTHOR } from "../../ui/stored";
import { useSaveKey } from "../../ui/useSaveKey";

/** Shows a pending change, asks for a message and applies the change. Ctrl+S confirms. */
export function ReviewDialog({
  title,
  action,
  isReady = true,
  message,
  onMessage,
  onConfirm,
  onClose,
  children,
}: {
  title: string;
  /** The label of the confirm button. */
  action: string;
  /** False disables the confirm button, for example while the preview is stale. */
  isReady?: boolean;
  message: string;
  onMessage: (message: string) => void;
  /** Applies the change. If it throws, the dialog stays open and shows the error. */
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
  /** The preview of the change. */
  children: ReactNode;
}) {
  // Decided once, so that the field does not disappear at the first keystroke.
  const [needsAuthor] = useState(AUTHOR.get() === "");
  const field = useId();
  const mutation = useMutation({ mutationFn: onConfirm });
  const confirm = () => {
    if (isReady && !mutation.isPending) mutation.mutate();
  };
  useSaveKey(confirm);
  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody className="item-review item-stack">
        {children}
        {mutation.isError && <ProblemAlert problem={mutation.error} />}
        <Form
          className="item-review-form"
          onSubmit={(event) => {
            event.preventDefault();
            confirm();
          }}
        >
          <FormGroup label="Message" fieldId={`${field}-why`}>
            <TextInput
              id={`${field}-why`}
              autoFocus
              value={message}
              maxLength={1024}
              placeholder="Describe this change"
              onChange={(_, value) => onMessage(value)}
            />
          </FormGroup>
          {needsAuthor && <AuthorField />}
          {/* Enter submits a form with several fields only if it has a submit button. */}
          <button type="submit" hidden />
        </Form>
      </ModalBody>
      <ModalFooter>
        <Button
          onClick={confirm}
          isLoading={mutation.isPending}
          isDisabled={!isReady || mutation.isPending}
        >
          {action} <kbd className="item-key muster-wide">Ctrl S</kbd>
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}
