import {
  Button,
  EmptyState,
  EmptyStateActions,
  EmptyStateBody,
  EmptyStateFooter,
} from "@patternfly/react-core";
import { bytes } from "../../ui/numbers";
import { urlOf, type ItemId } from "./api";
import { EDITED_MAX, type Content } from "./content";

/** Shows the size and type of content that is binary or too large to edit. */
export function Facts({ id, content }: { id: ItemId; content: Content }) {
  const long = content.size > EDITED_MAX;
  return (
    <EmptyState
      titleText={`${bytes(content.size)} of ${content.contentType}`}
      headingLevel="h2"
      variant="sm"
    >
      <EmptyStateBody>
        {long ? `Content larger than ${bytes(EDITED_MAX)}` : "Binary content"} cannot be edited in
        the dashboard. Use the API to publish a new release.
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
