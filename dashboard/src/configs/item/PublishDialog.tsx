import { Checkbox } from "@patternfly/react-core";
import { useState } from "react";
import { CodeDiff } from "../../ui/code/Code";
import type { Language } from "../../ui/code/language";
import { notify } from "../../ui/notices";
import { useUrlState } from "../../ui/useUrlState";
import { keyOf, problemsOf, useWhatWouldChange, useWrites, type ItemId, type Problem } from "./api";
import { ChangedKeys } from "./ChangedKeys";
import { useApprovals } from "../requests/api";
import { AsRequest } from "../requests/AsRequest";
import { NEW, useAsk } from "../requests/useAsk";
import { encode, type Content } from "./content";
import { DRAFTS, type Draft } from "./drafts";
import { First } from "./First";
import { Followers } from "./Followers";
import { Problems } from "./Problems";
import { ReviewDialog } from "./ReviewDialog";
import { planOf, refusalOf, useRolloutWrites, type Audience, type Refusal } from "./rollout";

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
  const { publish } = useWrites(id);
  const { begin } = useRolloutWrites(id);
  const ask = useAsk(id);
  const isReviewed = useApprovals(id.namespace) > 0;
  /** The change request to add the change to. */
  const [chosen, setChosen] = useState<number>();
  const request = chosen ?? (isReviewed ? NEW : undefined);
  /** The canary's target, or undefined to publish to all clients. */
  const [first, setFirst] = useState<Audience>();
  const [refusal, setRefusal] = useState<Refusal>();
  const [isSecret, setSecret] = useState(false);
  const [, setTab] = useUrlState("tab", "content");
  const { data, isPlaceholderData } = useWhatWouldChange(id, draft);
  const changes = isPlaceholderData ? undefined : data;
  const isNew = draft.base.revision === 0;

  const askOthers = (into: number) =>
    ask(
      {
        base: draft.base.revision,
        contentType: draft.contentType,
        content: encode(draft.text, draft.base.lineBreak),
        secret: isSecret || undefined,
        rollout: first && planOf(first),
      },
      draft.message,
      into,
    );

  const giveFirst = async (to: Audience) => {
    await begin(draft, to);
    notify(`Started a canary of ${id.name}`);
    setTab("rollout");
    onClose();
  };

  const giveAll = async () => {
    try {
      const theirs = await publish(draft, isSecret);
      if (theirs !== undefined) {
        onConflict(theirs);
        return;
      }
      notify(`Published ${id.name}`);
    } catch (problem) {
      const refused = problemsOf(problem);
      if (refused.length === 0) throw problem;
      DRAFTS.note(keyOf(id), { refused });
    }
    onClose();
  };

  const confirm = async () => {
    if (request === undefined && first === undefined) return giveAll();
    setRefusal(undefined);
    try {
      if (request !== undefined) await askOthers(request);
      else if (first !== undefined) await giveFirst(first);
    } catch (problem) {
      const refused = first && refusalOf(problem, first);
      if (refused === undefined) throw problem;
      setRefusal(refused);
      return;
    }
    DRAFTS.drop(keyOf(id));
  };

  return (
    <ReviewDialog
      title={isNew ? `Create ${id.name}` : `Publish ${id.name}`}
      isReady={first?.value.trim() !== ""}
      action={actionOf(request !== undefined, first !== undefined, isNew)}
      message={draft.message}
      onMessage={(message) => DRAFTS.note(keyOf(id), { message })}
      onConfirm={confirm}
      onClose={onClose}
    >
      <Problems problems={changes?.problems ?? []} refused={false} onPick={onProblem} />
      <ChangedKeys keys={changes?.keys} />
      <CodeDiff
        before={{ title: isNew ? "Empty" : "Published", text: draft.base.text ?? "" }}
        after={{ title: "Draft", text: draft.text }}
        language={language}
      />
      <Followers id={id} />
      {isNew && (
        <Checkbox
          id="item-secret"
          label="Secret (stored encrypted, readable only with the reveal permission)"
          isChecked={isSecret}
          onChange={(_, checked) => setSecret(checked)}
        />
      )}
      {!isNew && (
        <First
          to={first}
          refusal={refusal}
          isRequested={request !== undefined}
          onChange={(to) => {
            setFirst(to);
            setRefusal(undefined);
          }}
        />
      )}
      {(first === undefined || first.by === "steps") && (
        <AsRequest id={id} isNeeded={isReviewed} chosen={request} onChoose={setChosen} />
      )}
    </ReviewDialog>
  );
}

/** Returns the label of the confirm button. */
function actionOf(isRequested: boolean, isForSome: boolean, isNew: boolean): string {
  if (isRequested) return "Request change";
  if (isForSome) return "Start canary";
  return isNew ? "Create" : "Publish";
}
