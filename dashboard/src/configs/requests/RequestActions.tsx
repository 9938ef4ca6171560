import { Button, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { resourceIn, usePermissions, type Verb } from "../../api/permissions";
import { FormDialog } from "../../ui/FormDialog";
import { Hint } from "../../ui/Hint";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { FROZEN, useReviewerName } from "./api";
import { CorrectButton } from "../../ui/pending/CorrectButton";
import { isFromSource, useRequestWrites, type RequestDetail } from "../../ui/changeRequests";
import { ReviewForm, type ReviewAction } from "./ReviewForm";

/** The error code for missing approvals. */
const REVIEW_NEEDED = "review-needed";

type Dialog = ReviewAction | "schedule" | "withdraw";

/** The actions on an open change request that the user has permission for. */
export function RequestActions({
  namespace,
  detail,
}: {
  namespace: string;
  detail: RequestDetail;
}) {
  const { request, blocked } = detail;
  const { number, version } = request;
  const name = useReviewerName() ?? "";
  const { can } = usePermissions();
  const may = (verb: Verb) =>
    detail.changes.every(({ item }) => can(verb, resourceIn(namespace, "configs", item)));
  const isOwn = request.makers.includes(name);
  const hasApproved = request.approvals.some(({ by }) => by === name);
  const needsRebase = detail.changes.some(({ moved }) => moved);
  const { advance, withdraw } = useRequestWrites(namespace);
  /** Pins the version on screen, since a new one may arrive while the dialog is open. */
  const [dialog, setDialog] = useState<readonly [Dialog, number]>();
  const mutation = useMutation({ mutationFn: (work: () => Promise<unknown>) => work() });
  const close = () => setDialog(undefined);
  const button = (text: string, variant: "primary" | "secondary" | "link", work: () => void) => (
    <Button variant={variant} isDisabled={mutation.isPending} onClick={work}>
      {text}
    </Button>
  );
  const open = (kind: Dialog) => () => setDialog([kind, version]);
  const publish = (force: boolean) => () =>
    mutation.mutate(async () => {
      await advance(number, { action: "publish", version, force: force || undefined });
      const isCanary = detail.changes.some(({ rollout }) => rollout);
      notify(`Change request ${number} ${isCanary ? "started its canary" : "published"}`);
    });
  return (
    <>
      {isOwn && blocked === REVIEW_NEEDED && <span>You cannot approve your own request.</span>}
      {(may("approve") || may("publish")) && button("Comment", "secondary", open("comment"))}
      {may("approve") && !isOwn && (
        <>
          {button("Reject", "secondary", open("reject"))}
          {hasApproved
            ? button("Withdraw approval", "secondary", open("unapprove"))
            : !needsRebase &&
              button(
                "Approve",
                blocked === REVIEW_NEEDED ? "primary" : "secondary",
                open("approve"),
              )}
        </>
      )}
      {may("publish") && (
        <>
          {needsRebase &&
            button("Rebase", "primary", () =>
              mutation.mutate(() => advance(number, { action: "rebase", version })),
            )}
          {!needsRebase && !isFromSource(request) && (
            <CorrectButton namespace={namespace} number={number} />
          )}
          {(blocked === undefined || blocked === FROZEN) &&
            button(
              request.state === "scheduled" ? "Reschedule" : "Schedule",
              "secondary",
              open("schedule"),
            )}
          {blocked === undefined && button("Publish", "primary", publish(false))}
          {blocked === FROZEN &&
            can("admin", resourceIn(namespace)) &&
            button("Publish despite freeze", "primary", publish(true))}
          {button("Withdraw request", "link", open("withdraw"))}
        </>
      )}
      {mutation.isError && <ProblemAlert problem={mutation.error} />}
      {dialog && dialog[0] !== "schedule" && dialog[0] !== "withdraw" && (
        <ReviewForm
          namespace={namespace}
          number={number}
          version={dialog[1]}
          action={dialog[0]}
          onClose={close}
        />
      )}
      {dialog?.[0] === "schedule" && (
        <ScheduleForm namespace={namespace} number={number} version={dialog[1]} onClose={close} />
      )}
      {dialog?.[0] === "withdraw" && (
        <FormDialog
          title={`Withdraw change request ${number}?`}
          description="This closes the request and discards its changes."
          action="Withdraw"
          isDanger
          mutation={mutation}
          onSubmit={() =>
            mutation.mutate(async () => {
              await withdraw(number, dialog[1]);
              close();
            })
          }
          onClose={close}
        >
          {null}
        </FormDialog>
      )}
    </>
  );
}

function ScheduleForm({
  namespace,
  number,
  version,
  onClose,
}: {
  namespace: string;
  number: number;
  version: number;
  onClose: () => void;
}) {
  const { advance } = useRequestWrites(namespace);
  const [at, setAt] = useState("");
  const mutation = useMutation({
    mutationFn: () =>
      advance(number, { action: "publish", version, at: new Date(at).toISOString() }),
    onSuccess: onClose,
  });
  return (
    <FormDialog
      title={`Schedule change request ${number}`}
      action="Schedule"
      isReady={at !== ""}
      mutation={mutation}
      onSubmit={mutation.mutate}
      onClose={onClose}
    >
      <FormGroup label="Publish at" fieldId="request-at">
        <TextInput
          id="request-at"
          type="datetime-local"
          value={at}
          onChange={(_, value) => setAt(value)}
        />
        <Hint>In your local time zone.</Hint>
      </FormGroup>
    </FormDialog>
  );
}
