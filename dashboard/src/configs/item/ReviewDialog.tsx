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

/** Shows what is about to be done, asks why, and does it. Ctrl+S agrees. */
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
  /** What the button says. */
  action: string;
  /** Whether what is shown is what would be done. */
  isReady?: boolean;
  message: string;
  onMessage: (message: string) => void;
  /** Does it; what it throws is shown, and the dialog stays. */
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
  /** What changes. */
  children: ReactNode;
}) {
  // Decided once, so that the field does not disappear at the first keystroke.
  const [needsAuthor] = useState(AUTHOR.get() === "");
  const field = useId();
  const doing = useMutation({ mutationFn: onConfirm });
  const confirm = () => {
    if (isReady && !doing.isPending) doing.mutate();
  };
  useSaveKey(confirm);
  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody className="item-review item-stack">
        {children}
        {doing.isError && <ProblemAlert problem={doing.error} />}
        <Form
          className="item-why"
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
          {/* Enter sends a form of several fields only if it has such a button. */}
          <button type="submit" hidden />
        </Form>
      </ModalBody>
      <ModalFooter>
        <Button
          onClick={confirm}
          isLoading={doing.isPending}
          isDisabled={!isReady || doing.isPending}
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
