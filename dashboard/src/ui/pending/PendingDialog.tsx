import { Alert, AlertActionLink, Button, Checkbox } from "@patternfly/react-core";
import { useQueryClient } from "@tanstack/react-query";
import { Link } from "react-router";
import { itemAddress } from "../addresses";
import { formatCount, formatList } from "../numbers";
import type { Transfer } from "../plan/api";
import { NO_CANARY } from "../plan/canary";
import { PlanModal } from "../plan/PlanModal";
import { publishOperation, singleFileOf } from "./api";
import { conflictsOf, hasText, isOutdated, PENDING, type Draft, type PendingChange } from "./store";

const close = () => PENDING.review(undefined);

/** Shows the plan of a pending change, and publishes it directly, as a canary or after a review. */
export function PendingDialog({ change }: { change: PendingChange }) {
  const { namespace, drafts, message, omitted, corrects } = change;
  const client = useQueryClient();
  const outdated = ({ steps }: Transfer) => {
    const current = new Map(steps.map(({ name, base = 0 }) => [name, base]));
    return drafts
      .map((draft) => ({ draft, revision: current.get(draft.item) ?? 0 }))
      .filter(({ draft, revision }) => current.has(draft.item) && isOutdated(draft, revision));
  };
  return (
    <PlanModal
      title={corrects ? `Correct change request ${corrects.number}` : "Publish the pending change"}
      namespace={namespace}
      action="Publish"
      operation={drafts.length > 0 ? publishOperation(change) : undefined}
      defaults={{
        message,
        review: corrects?.isOpen,
        rollout: corrects && (corrects.rollout ?? NO_CANARY),
      }}
      canaries={singleFileOf(change)?.base.revision ? "any" : "steps"}
      isMessageFocused
      isReady={(transfer) => outdated(transfer).length === 0}
      notes={(transfer) =>
        outdated(transfer).map((each) => (
          <Outdated key={each.draft.item} namespace={namespace} {...each} />
        ))
      }
      extraAction={
        <Button variant="link" isDanger onClick={() => PENDING.discard(namespace)}>
          Discard all
        </Button>
      }
      onMessage={(text) => PENDING.setMessage(namespace, text)}
      onApplied={async () => {
        // The pages must have the new content before they lose the drafts.
        const keys = [["configs", "releases", namespace], ["effective"], ["applications"]];
        await Promise.all(keys.map((queryKey) => client.invalidateQueries({ queryKey })));
        PENDING.discardSubmitted(change);
      }}
      onClose={close}
    >
      <ul className="pending-files plan-full-width" aria-label="Files">
        {drafts.map((draft) => (
          <File key={draft.item} namespace={namespace} draft={draft} />
        ))}
      </ul>
      {omitted.length > 0 && (
        <Alert
          isInline
          component="p"
          variant="warning"
          className="plan-full-width"
          title={`The edit of ${formatList(omitted)} is missing from this change`}
        >
          Content that may be secret is not kept over a reload, and cannot be read from a change
          request. Make the edit again to include it.
        </Alert>
      )}
    </PlanModal>
  );
}

function File({ namespace, draft }: { namespace: string; draft: Draft }) {
  const { item, base, values, fields } = draft;
  const id = { namespace, name: item };
  const setSecret = (isSecret: boolean) =>
    PENDING.update(id, { fields: { ...fields, secret: isSecret || undefined }, mayStore: false });
  return (
    <li>
      <Link to={itemAddress(namespace, item)} onClick={close}>
        {item}
      </Link>
      {values.length > 0 && (
        <span className="muster-subtle">{formatCount(values.length, "edited value")}</span>
      )}
      {base.revision === 0 && hasText(draft) && (
        <Checkbox
          id={`pending-secret-${encodeURIComponent(item)}`}
          label="Secret (stored encrypted, readable only with the reveal permission)"
          isChecked={fields?.secret === true}
          onChange={(_, checked) => setSecret(checked)}
        />
      )}
      <Button
        variant="link"
        isInline
        aria-label={`Discard the edits of ${item}`}
        onClick={() => PENDING.discardDraft(id)}
      >
        Discard
      </Button>
    </li>
  );
}

/** Asks the user to acknowledge what was published since the draft began. */
function Outdated({
  namespace,
  draft,
  revision,
}: {
  namespace: string;
  draft: Draft;
  revision: number;
}) {
  const { item, base, values } = draft;
  const id = { namespace, name: item };
  const conflicts = conflictsOf(draft, revision);
  if (conflicts.length > 0) {
    const discard = () =>
      PENDING.update(id, { values: values.filter((edit) => !conflicts.includes(edit)) });
    return (
      <Alert
        isInline
        component="p"
        variant="danger"
        title={`${item} has changed since you edited it`}
        actionLinks={<AlertActionLink onClick={discard}>Discard these edits</AlertActionLink>}
      >
        The elements of a list may have moved. Edit {formatList(conflicts.map(({ key }) => key))}{" "}
        again on the latest release.
      </Alert>
    );
  }
  const rebase = () =>
    PENDING.update(id, { base: { ...base, revision }, valuesRevision: revision });
  return (
    <Alert
      isInline
      component="p"
      variant="warning"
      title={`${item} has changed since you edited it`}
      actionLinks={
        hasText(draft) && base.revision !== revision ? (
          <Link to={itemAddress(namespace, item)} onClick={close}>
            Open the file to merge
          </Link>
        ) : (
          <AlertActionLink onClick={rebase}>Keep my edits</AlertActionLink>
        )
      }
    >
      The diff below is against its latest release.
    </Alert>
  );
}
