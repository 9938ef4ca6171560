import {
  Alert,
  Button,
  ClipboardCopy,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
} from "@patternfly/react-core";
import { copyTips } from "../ui/copyTips";

/** Shows a new token or password. The server returns it only once. */
export function CredentialDialog({
  kind,
  name,
  secret,
  onClose,
}: {
  kind: "token" | "password";
  /** The name of the token or user. */
  name: string;
  secret: string;
  onClose: () => void;
}) {
  const title = `New ${kind} for ${name}`;
  return (
    // There is no onClose, because dismissing the dialog by accident would lose the credential.
    <Modal isOpen variant="small" aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody>
        <ClipboardCopy
          isReadOnly
          isCode
          {...copyTips()}
          textAriaLabel={kind === "token" ? "Token" : "Password"}
        >
          {secret}
        </ClipboardCopy>
        <Alert
          className="access-once"
          isInline
          component="p"
          variant="warning"
          title="Copy it now. It will not be shown again."
        />
      </ModalBody>
      <ModalFooter>
        <Button onClick={onClose}>Done</Button>
      </ModalFooter>
    </Modal>
  );
}
