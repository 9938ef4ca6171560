import { Button, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { CHECK_INCOMPLETE, HARMFUL_CHANGE, verdictFrom, type Harm } from "../../api/harms";
import { resourceIn, usePermissions, type Verb } from "../../api/permissions";
import { FormDialog } from "../../ui/FormDialog";
import { HarmDialog } from "../../ui/harms/HarmDialog";
import { useCheckedWrite } from "../../ui/harms/useCheckedWrite";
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
  const withdrawing = useMutation({
    mutationFn: (seen: number) => withdraw(number, seen),
    onSuccess: () => setDialog(undefined),
  });
  // The diffs are part of the subject, because they change when somebody publishes an item.
  const subject = [namespace, number, version, detail.changes, detail.harms];
  const rebasing = useCheckedWrite({
    subject,
    write: (allow) => advance(number, { action: "rebase", version, allow }),
  });
  const isFrozen = blocked === FROZEN;
  const publishing = useCheckedWrite({
    subject: [...subject, isFrozen],
    write: async (allow) => {
      await advance(number, { action: "publish", version, force: isFrozen || undefined, allow });
      const isCanary = detail.changes.some(({ rollout }) => rollout);
      notify(`Change request ${number} ${isCanary ? "started its canary" : "published"}`);
    },
  });
  const publishLabel = isFrozen ? "Publish despite freeze" : "Publish";
  // The user can lift these blockers by allowing the harms that the publication's refusal names.
  const isPublishable = [undefined, HARMFUL_CHANGE, CHECK_INCOMPLETE].includes(blocked);
  const isPending = rebasing.isPending || publishing.isPending || withdrawing.isPending;
  const close = () => setDialog(undefined);
  const button = (text: string, variant: "primary" | "secondary" | "link", work: () => void) => (
    <Button variant={variant} isDisabled={isPending} onClick={work}>
      {text}
    </Button>
  );
  const open = (kind: Dialog) => () => setDialog([kind, version]);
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
          {needsRebase && button("Rebase", "primary", rebasing.submit)}
          {!needsRebase && !isFromSource(request) && (
            <CorrectButton namespace={namespace} number={number} />
          )}
          {(isPublishable || isFrozen) &&
            button(
              request.state === "scheduled" ? "Reschedule" : "Schedule",
              "secondary",
              open("schedule"),
            )}
          {(isPublishable || (isFrozen && can("admin", resourceIn(namespace)))) &&
            button(publishLabel, "primary", publishing.submit)}
          {button("Withdraw request", "link", open("withdraw"))}
        </>
      )}
      {rebasing.error && <ProblemAlert problem={rebasing.error} />}
      {publishing.error && <ProblemAlert problem={publishing.error} />}
      <HarmDialog title={`Rebase change request ${number}?`} action="Rebase" check={rebasing} />
      <HarmDialog
        title={`Publish change request ${number}?`}
        action={publishLabel}
        check={publishing}
      />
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
        <ScheduleForm
          namespace={namespace}
          number={number}
          version={dialog[1]}
          harms={detail.harms}
          onClose={close}
        />
      )}
      {dialog?.[0] === "withdraw" && (
        <FormDialog
          title={`Withdraw change request ${number}?`}
          description="This closes the request and discards its changes."
          action="Withdraw"
          isDanger
          mutation={withdrawing}
          onSubmit={() => withdrawing.mutate(dialog[1])}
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
  harms,
  onClose,
}: {
  namespace: string;
  number: number;
  version: number;
  harms: readonly Harm[] | undefined;
  onClose: () => void;
}) {
  const { advance } = useRequestWrites(namespace);
  const [at, setAt] = useState("");
  const mutation = useCheckedWrite({
    subject: [namespace, number, version],
    known: { verdict: verdictFrom(harms) },
    write: (allow) =>
      advance(number, { action: "publish", version, at: new Date(at).toISOString(), allow }),
    onDone: onClose,
  });
  return (
    <FormDialog
      title={`Schedule change request ${number}`}
      action="Schedule"
      isReady={at !== ""}
      mutation={mutation}
      check={mutation}
      onSubmit={mutation.submit}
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
