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
import { itemAddress } from "../../ui/addresses";
import { formatBytes, formatNumber } from "../../ui/numbers";
import { RelativeTime } from "../../ui/time";
import { useCanPublish } from "../permissions";
import { RenameDialog } from "../RenameDialog";
import type { Release } from "./api";
import type { ItemId } from "../../api/items";
import { DeleteItemDialog } from "./DeleteItemDialog";
import { MakeSecretDialog } from "./MakeSecretDialog";
import { MetadataForm } from "./MetadataForm";
import { SchemasCard } from "./SchemasCard";

/** Shows the item's metadata and schemas, and lets the user rename, encrypt or delete it. */
export function DetailsTab({
  id,
  newest,
  releases,
}: {
  id: ItemId;
  newest: Release;
  releases: readonly Release[];
}) {
  const [deleting, setDeleting] = useState(false);
  const [renaming, setRenaming] = useState(false);
  const [encrypting, setEncrypting] = useState(false);
  const canPublish = useCanPublish(id);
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
          <CardBody className="muster-bar">
            <Button variant="secondary" onClick={() => setRenaming(true)}>
              Rename item
            </Button>
            {!newest.secret && (
              <Button variant="secondary" onClick={() => setEncrypting(true)}>
                Make secret
              </Button>
            )}
            <Button variant="secondary" isDanger onClick={() => setDeleting(true)}>
              Delete item
            </Button>
          </CardBody>
        )}
      </Card>
      <SchemasCard id={id} />
      {renaming && (
        <RenameDialog {...id} addressOf={itemAddress} onClose={() => setRenaming(false)} />
      )}
      {encrypting && (
        <MakeSecretDialog id={id} newest={newest} onClose={() => setEncrypting(false)} />
      )}
      {deleting && (
        <DeleteItemDialog
          id={id}
          newest={newest}
          releases={releases}
          onClose={() => setDeleting(false)}
        />
      )}
    </div>
  );
}
