import {
  Button,
  Card,
  CardBody,
  CardTitle,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
} from "@patternfly/react-core";
import { useState, type ReactNode } from "react";
import { ConfirmByName } from "../../ui/ConfirmByName";
import { notify } from "../../ui/notices";
import { formatBytes, formatNumber } from "../../ui/numbers";
import { RelativeTime } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { useApprovals, useRequiresCanary } from "../../api/namespaces";
import { useProposeChange } from "../../ui/changeRequests";
import { useDifference, useItemWrites, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { ChangedKeys } from "./ChangedKeys";
import { DeletionWarnings } from "./DeletionWarnings";
import { ListenerCount } from "./ListenerCount";
import { MetadataForm } from "./MetadataForm";
import { SchemasCard } from "./SchemasCard";
import { Secret } from "./Secret";
import { ReleaseDescription } from "./ReleaseDescription";

/** Shows the item's metadata and schemas, and lets the user delete it. */
export function DetailsTab({
  id,
  newest,
  releases,
}: {
  id: ItemId;
  newest: Release;
  releases: readonly Release[];
}) {
  const { remove } = useItemWrites(id);
  const [, setTab] = useUrlState("tab", "content");
  const [deleting, setDeleting] = useState(false);
  const propose = useProposeChange(id);
  const canPublish = useCanPublish(id);
  const requiresReview = useApprovals(id.namespace) > 0;
  const requiresCanary = useRequiresCanary(id.namespace);
  const fields: readonly (readonly [string, ReactNode])[] = [
    ["Type", newest.contentType],
    ["Size", formatBytes(newest.size)],
    ["Release", formatNumber(newest.release)],
    ["ETag", <code key="etag">"{newest.revision}"</code>],
    ["Last modified", <RelativeTime key="at" at={newest.at} />],
  ];
  return (
    <div className="item-details">
      <Card isCompact>
        <CardTitle>Metadata</CardTitle>
        <CardBody>
          <MetadataForm id={id} newest={newest} />
        </CardBody>
      </Card>
      <Card isCompact>
        <CardTitle>Summary</CardTitle>
        <CardBody>
          <DescriptionList isHorizontal isCompact>
            {fields.map(([name, value]) => (
              <DescriptionListGroup key={name}>
                <DescriptionListTerm>{name}</DescriptionListTerm>
                <DescriptionListDescription>{value}</DescriptionListDescription>
              </DescriptionListGroup>
            ))}
          </DescriptionList>
        </CardBody>
        {canPublish && (
          <CardBody>
            <Button variant="secondary" isDanger onClick={() => setDeleting(true)}>
              Delete item
            </Button>
          </CardBody>
        )}
      </Card>
      <SchemasCard id={id} />
      {deleting && (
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
          onConfirm={async (revision) => {
            if (requiresReview || requiresCanary) {
              await propose({ delete: true, base: revision }, "");
              return;
            }
            await remove(revision);
            notify(`Deleted ${id.name}`);
            setTab("content");
          }}
          onClose={() => setDeleting(false)}
        >
          {requiresReview && (
            <p>This namespace requires review, so this creates a change request.</p>
          )}
          {requiresCanary && <p>The deletion goes to a canary first.</p>}
          <DeletionWarnings id={id} revision={newest.revision} />
          <p>The item can be restored until its retention period ends.</p>
          <ListenerCount id={id} />
        </ConfirmByName>
      )}
    </div>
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
