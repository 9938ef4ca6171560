import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from "@patternfly/react-core";
import { formatBytes } from "../../ui/numbers";
import { urlOf } from "./api";
import type { ItemId } from "../../api/items";
import { EDITABLE_BYTES_MAX, type Content } from "../../ui/pending/content";

/** Shows the size and type of content that is binary or too large to edit. */
export function UneditableContent({ id, content }: { id: ItemId; content: Content }) {
  const isTooLarge = content.size > EDITABLE_BYTES_MAX;
  return (
    <EmptyState
      titleText={`${formatBytes(content.size)} of ${content.contentType}`}
      headingLevel="h2"
      variant="sm"
    >
      <EmptyStateBody>
        {isTooLarge ? `Content larger than ${formatBytes(EDITABLE_BYTES_MAX)}` : "Binary content"}{" "}
        cannot be edited in the dashboard. Use the API to publish a new release.
      </EmptyStateBody>
      <EmptyStateFooter>
        <EmptyStateActions>
          <Download id={id} />
        </EmptyStateActions>
      </EmptyStateFooter>
    </EmptyState>
  );
}

export function Download({ id }: { id: ItemId }) {
  const file = id.name.slice(id.name.lastIndexOf("/") + 1);
  return (
    <Button variant="link" component="a" href={urlOf(id)} download={file}>
      Download
    </Button>
  );
}
