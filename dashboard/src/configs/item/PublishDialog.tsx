import { Checkbox } from "@patternfly/react-core";
import { useState } from "react";
import { CodeDiff } from "../../ui/code/Code";
import type { Language } from "../../ui/code/language";
import { notify } from "../../ui/notices";
import {
  fieldErrorOf,
  planOf,
  useCanary,
  type CanaryTarget,
  type FieldError,
} from "../../ui/plan/canary";
import { CanaryFields } from "../../ui/plan/CanaryFields";
import { useUrlState } from "../../ui/useUrlState";
import { keyOf, problemsOf, useDraftPreview, useItemWrites } from "./api";
import type { ItemId } from "../../api/items";
import { ChangedKeys } from "./ChangedKeys";
import { useApprovals } from "../../api/namespaces";
import { RequestPicker } from "../requests/RequestPicker";
import { NEW_REQUEST, useProposeChange } from "../../ui/changeRequests";
import { encode, type Content } from "./content";
import { DRAFTS, type Draft, type Problem } from "./drafts";
import { ListenerCount } from "./ListenerCount";
import { Problems } from "./Problems";
import { ReviewDialog } from "./ReviewDialog";
import { useRolloutWrites } from "./rollout";

/** Previews a draft and publishes it directly, as a canary or through a change request. */
export function PublishDialog({
  id,
  draft,
  language,
  onConflict,
  onProblem,
  onClose,
}: {
  id: ItemId;
  draft: Draft;
  language: Language;
  /** Called with the concurrent release if another user published first. */
  onConflict: (theirs: Content) => void;
  /** Called when the user selects a validation error. */
  onProblem: (problem: Problem) => void;
  onClose: () => void;
}) {
  const { publish } = useItemWrites(id);
  const { begin } = useRolloutWrites(id);
  const propose = useProposeChange(id);
  const requiresReview = useApprovals(id.namespace) > 0;
  /** The change request to add the change to. */
  const [selected, setSelected] = useState<number>();
  /** The canary's target, or undefined to publish to all clients. */
  const { canary, setCanary, declined } = useCanary(id.namespace);
  const [fieldError, setFieldError] = useState<FieldError>();
  const [isSecret, setSecret] = useState(false);
  const [, setTab] = useUrlState("tab", "content");
  const { data, isPlaceholderData } = useDraftPreview(id, draft);
  const changes = isPlaceholderData ? undefined : data;
  const isNew = draft.base.revision === 0;
  // The canary of a new item starts from a change request.
  const needsRequest = requiresReview || (isNew && canary !== undefined);
  const request = selected ?? (needsRequest ? NEW_REQUEST : undefined);

  const requestChange = (into: number) =>
    propose(
      {
        base: draft.base.revision,
        contentType: draft.contentType,
        content: encode(draft.text, draft.base.lineBreak),
        secret: isSecret || undefined,
        rollout: canary ? planOf(canary) : declined,
      },
      draft.message,
      into,
    );

  const startCanary = async (target: CanaryTarget) => {
    await begin(draft, target);
    notify(`Started a canary of ${id.name}`);
    setTab("rollout");
    onClose();
  };

  const publishToAll = async () => {
    try {
      const theirs = await publish(draft, isSecret);
      if (theirs !== undefined) {
        onConflict(theirs);
        return;
      }
      notify(`Published ${id.name}`);
    } catch (problem) {
      const rejection = problemsOf(problem);
      if (rejection.length === 0) throw problem;
      DRAFTS.update(keyOf(id), { refused: rejection });
    }
    onClose();
  };

  const confirm = async () => {
    if (request === undefined && canary === undefined) return publishToAll();
    setFieldError(undefined);
    try {
      if (request !== undefined) await requestChange(request);
      else if (canary !== undefined) await startCanary(canary);
    } catch (problem) {
      const rejection = canary && fieldErrorOf(problem, canary);
      if (rejection === undefined) throw problem;
      setFieldError(rejection);
      return;
    }
    DRAFTS.drop(keyOf(id));
  };

  return (
    <ReviewDialog
      title={isNew ? `Create ${id.name}` : `Publish ${id.name}`}
      isReady={canary?.value.trim() !== ""}
      action={actionOf(request !== undefined, canary !== undefined, isNew)}
      message={draft.message}
      onMessage={(message) => DRAFTS.update(keyOf(id), { message })}
      onConfirm={confirm}
      onClose={onClose}
    >
      <Problems problems={changes?.problems ?? []} isRejected={false} onPick={onProblem} />
      <ChangedKeys keys={changes?.keys} />
      <CodeDiff
        before={{ title: isNew ? "Empty" : "Published", text: draft.base.text ?? "" }}
        after={{ title: "Draft", text: draft.text }}
        language={language}
      />
      <ListenerCount id={id} />
      {isNew && (
        <Checkbox
          id="item-secret"
          label="Secret (stored encrypted, readable only with the reveal permission)"
          isChecked={isSecret}
          onChange={(_, checked) => setSecret(checked)}
        />
      )}
      <CanaryFields
        target={canary}
        fieldError={fieldError}
        isChangeRequest={request !== undefined}
        onChange={(target) => {
          setCanary(target);
          setFieldError(undefined);
        }}
      />
      {(canary === undefined || canary.by === "steps") && (
        <RequestPicker
          id={id}
          isRequired={requiresReview}
          selected={request}
          onChoose={setSelected}
        />
      )}
    </ReviewDialog>
  );
}

/** Returns the label of the confirm button. */
function actionOf(isChangeRequest: boolean, isCanary: boolean, isNew: boolean): string {
  if (isChangeRequest) return "Request change";
  if (isCanary) return "Start canary";
  return isNew ? "Create" : "Publish";
}
