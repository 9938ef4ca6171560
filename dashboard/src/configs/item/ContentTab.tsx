import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from "@patternfly/react-core";
import { useEffect, useState } from "react";
import { Loaded } from "../../ui/Loaded";
import { EmptyHelp, inCommand } from "../../ui/EmptyHelp";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { hasContent, useContent, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { PENDING, useDraft } from "../../ui/pending/store";
import { ItemEditor } from "./ItemEditor";
import { UneditableContent } from "./UneditableContent";
import { RenameNote } from "./RenameNote";
import { ReplaceSecret } from "./ReplaceSecret";
import { RollBackDialog } from "./RollBackDialog";
import { Secret } from "./Secret";

/** Shows the item's editor, or offers to create or restore the item if it does not exist. */
export function ContentTab({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const newest = releases[0];
  const [isNew, setNew] = useUrlState("new");
  const exists = hasContent(newest);
  useEffect(() => {
    if (exists && isNew !== "") setNew("");
  }, [exists, isNew, setNew]);
  const draft = useDraft(id);
  const becameSecret = newest?.secret === true && draft?.mayStore === true;
  useEffect(() => {
    if (becameSecret) PENDING.update(id, { mayStore: false });
  }, [becameSecret, id]);
  const canPublish = useCanPublish(id);
  const isCreating = canPublish && isNew === "true";
  if (!exists && !isCreating && draft === undefined) {
    return <MissingItem id={id} releases={releases} />;
  }
  return (
    <Secret
      id={id}
      isSecret={exists && newest.secret === true}
      action={canPublish && exists && <ReplaceSecret id={id} newest={newest} />}
    >
      <PublishedContent id={id} newest={newest} />
    </Secret>
  );
}

function PublishedContent({ id, newest }: { id: ItemId; newest: Release | undefined }) {
  const content = useContent(id, newest);
  // Placeholder data is the content of an earlier release, which may be a secret.
  const isPlain = hasContent(newest) && newest.secret !== true && !content.isPlaceholderData;
  return (
    <Loaded query={content}>
      {(published) =>
        published.text === undefined ? (
          <UneditableContent id={id} content={published} />
        ) : (
          <ItemEditor
            id={id}
            newest={newest}
            published={{ ...published, text: published.text, isPlain }}
          />
        )
      }
    </Loaded>
  );
}

function MissingItem({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const [, setNew] = useUrlState("new");
  const [restoring, setRestoring] = useState(false);
  const deletion = releases[0];
  const restorable = deletion?.renamedTo === undefined ? releases.find(hasContent) : undefined;
  const canPublish = useCanPublish(id);
  const create = canPublish && (
    <Button variant={restorable ? "secondary" : "primary"} onClick={() => setNew("true")}>
      {deletion ? "Recreate item" : "Create item"}
    </Button>
  );
  if (deletion === undefined) {
    return (
      <>
        <EmptyHelp
          title="Item not found"
          curl={`curl -X PUT $ns/configs/${inCommand(id.name)} --data-binary @FILE`}
        >
          Clients watching this name are notified when the item is created.
        </EmptyHelp>
        <div className="item-center">{create}</div>
      </>
    );
  }
  return (
    <EmptyState
      titleText={`This item was ${deletion.renamedTo === undefined ? "deleted" : "renamed"}`}
      headingLevel="h2"
    >
      <EmptyStateBody>
        <RenameNote namespace={id.namespace} release={deletion} />
        {deletion.message !== "" && <p>“{deletion.message}”</p>}
        {deletion.renamedTo === undefined &&
          "Its history is available until the retention period ends."}
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          {canPublish && restorable && (
            <Button onClick={() => setRestoring(true)}>Restore release {restorable.release}</Button>
          )}
          {create}
        </EmptyStateActions>
      </EmptyStateFooter>
      {restoring && restorable && (
        <RollBackDialog
          id={id}
          newest={deletion}
          to={restorable}
          onClose={() => setRestoring(false)}
        />
      )}
    </EmptyState>
  );
}
