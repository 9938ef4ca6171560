import { FormGroup, TextArea } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { AuthorField } from "../../ui/AuthorField";
import { FormDialog } from "../../ui/FormDialog";
import { Hint } from "../../ui/Hint";
import { useReviewerName } from "./api";
import { useRequestWrites } from "../../ui/changeRequests";

const ACTIONS = {
  approve: {
    label: "Approve",
    description: "Your approval applies to this version. An edit or a rebase resets it.",
  },
  unapprove: {
    label: "Withdraw approval",
    description: "The request stays open, and you can approve it again.",
  },
  reject: {
    label: "Reject",
    description:
      "This closes the request and discards its changes. To ask for edits, comment instead.",
  },
  comment: { label: "Comment", description: "A comment does not affect approvals." },
} as const;

export type ReviewAction = keyof typeof ACTIONS;

/** Confirms a review action and asks for its comment. */
export function ReviewForm({
  namespace,
  number,
  version,
  action,
  onClose,
}: {
  namespace: string;
  number: number;
  version: number;
  action: ReviewAction;
  onClose: () => void;
}) {
  const { advance } = useRequestWrites(namespace);
  const name = useReviewerName();
  const [message, setMessage] = useState("");
  const { label, description } = ACTIONS[action];
  const needsMessage = action === "reject" || action === "comment";
  const submit = useMutation({
    mutationFn: () =>
      advance(number, { action, message, ...(action !== "comment" && { version }) }),
    onSuccess: onClose,
  });
  return (
    <FormDialog
      title={`Review change request ${number}`}
      description={description}
      action={label}
      isDanger={action === "reject"}
      isReady={name !== undefined && (!needsMessage || message.trim() !== "")}
      mutation={submit}
      onSubmit={submit.mutate}
      onClose={onClose}
    >
      <FormGroup
        label={action === "reject" ? "Reason" : "Comment"}
        fieldId="review-message"
        isRequired={needsMessage}
      >
        <TextArea
          id="review-message"
          resizeOrientation="vertical"
          maxLength={2048}
          value={message}
          onChange={(_, value) => setMessage(value)}
        />
        <Hint>Comments are not encrypted. Do not include secrets.</Hint>
      </FormGroup>
      <AuthorField isRequired />
    </FormDialog>
  );
}
