import { getBytes } from "../../api/http";
import { itemPath, type ItemId } from "../../api/items";
import { publishOperation } from "../../ui/pending/api";
import { base64Of, NO_CONTENT } from "../../ui/pending/content";
import { PENDING, type Draft } from "../../ui/pending/store";
import type { Choices } from "../../ui/plan/api";
import { PlanModal } from "../../ui/plan/PlanModal";
import type { Release } from "./api";

/** Publishes the item's current bytes as a secret. The plan's warning says what stays readable. */
export function MakeSecretDialog({
  id,
  newest,
  onClose,
}: {
  id: ItemId;
  newest: Release;
  onClose: () => void;
}) {
  const { namespace, name } = id;
  const { release, revision, contentType } = newest;
  const preview = async (choices: Choices) => {
    const { data } = await getBytes("namespaces/{namespace}/configs/{item}", {
      path: itemPath(id),
      query: { release },
    });
    const draft: Draft = {
      item: name,
      base: { ...NO_CONTENT, revision },
      values: [],
      fields: { secret: true, contentType, contentBase64: base64Of(data) },
      mayStore: false,
    };
    const change = { namespace, drafts: [draft], message: "", omitted: [], version: 0 };
    return publishOperation(change).preview(choices);
  };
  return (
    <PlanModal
      title={`Make ${name} a secret`}
      namespace={namespace}
      action="Make secret"
      operation={newest.secret ? undefined : { key: ["secret", id, revision], preview }}
      canaries="none"
      isReady={() => true}
      notes={() => <p>Users and applications will need the reveal permission to read this item.</p>}
      onApplied={() => {
        PENDING.update(id, { mayStore: false });
        return Promise.resolve();
      }}
      onClose={onClose}
    />
  );
}
