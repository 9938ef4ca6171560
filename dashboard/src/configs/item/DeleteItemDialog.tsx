import { Alert } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { checkedDryRun, transferIn } from "../../api/harms";
import { call, formWith } from "../../api/http";
import type { ItemId } from "../../api/items";
import { useApprovals, useRequiresCanary } from "../../api/namespaces";
import { useProposeChange } from "../../ui/changeRequests";
import { ConfirmByName } from "../../ui/ConfirmByName";
import { Loaded } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { NO_CANARY } from "../../ui/plan/canary";
import { useUrlState } from "../../ui/useUrlState";
import { useDifference, useItemWrites, type Release } from "./api";
import { ChangedKeys } from "./ChangedKeys";
import { ListenerCount } from "./ListenerCount";
import { ReleaseDescription } from "./ReleaseDescription";
import { Secret } from "./Secret";

/** The dry run of a deletion. Its warnings name the keys that running applications lose. */
function useDeletionPlan(id: ItemId, revision: number) {
  return useQuery({
    queryKey: ["plan", "deletion", id, revision],
    queryFn: () =>
      checkedDryRun(async (allow) => {
        const { data } = await call("POST", "namespaces/{namespace}/change-requests", {
          path: { namespace: id.namespace },
          query: { dryRun: true, allow },
          body: { changes: [{ item: id.name, delete: true, base: revision, rollout: NO_CANARY }] },
        });
        return formWith("steps", data);
      }, transferIn),
    gcTime: 0,
  });
}

/** Previews an item's deletion, and then deletes it or requests that. */
export function DeleteItemDialog({
  id,
  newest,
  releases,
  onClose,
}: {
  id: ItemId;
  newest: Release;
  releases: readonly Release[];
  onClose: () => void;
}) {
  const { remove } = useItemWrites(id);
  const propose = useProposeChange(id);
  const [, setTab] = useUrlState("tab", "content");
  const requiresReview = useApprovals(id.namespace) > 0;
  const requiresCanary = useRequiresCanary(id.namespace);
  const plan = useDeletionPlan(id, newest.revision);
  return (
    <ConfirmByName
      title="Delete this item?"
      name={id.name}
      action={requiresReview ? "Request deletion" : "Delete"}
      revision={newest.revision}
      changesSince={(since) => (
        <ChangesSince
          id={id}
          base={releases.find((each) => each.revision === since)}
          newest={newest}
        />
      )}
      known={{ verdict: plan.data?.verdict, reload: plan.refetch }}
      onConfirm={async (revision, allow) => {
        if (requiresReview || requiresCanary) {
          await propose({ delete: true, base: revision }, "", allow);
          return;
        }
        await remove(revision, allow);
        notify(`Deleted ${id.name}`);
        setTab("content");
      }}
      onClose={onClose}
    >
      {requiresReview && <p>This namespace requires review, so this creates a change request.</p>}
      {requiresCanary && <p>The deletion goes to a canary first.</p>}
      <Loaded query={plan}>
        {({ result }) =>
          result.warnings.map((warning) => (
            <Alert key={warning} isInline component="p" variant="warning" title={warning} />
          ))
        }
      </Loaded>
      <p>The item can be restored until its retention period ends.</p>
      <ListenerCount id={id} />
    </ConfirmByName>
  );
}

/** Shows what changed since the release that the user saw. */
function ChangesSince({
  id,
  base,
  newest,
}: {
  id: ItemId;
  base: Release | undefined;
  newest: Release;
}) {
  const difference = useDifference(id, base?.release ?? 0, newest.release);
  return (
    <>
      <ReleaseDescription release={newest} />
      <Secret id={id} isSecret={base?.secret === true || newest.secret === true}>
        <ChangedKeys keys={difference.data?.keys} />
      </Secret>
    </>
  );
}
