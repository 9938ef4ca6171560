import { Badge } from "@patternfly/react-core";
import { useInbox } from "../api/inbox";
import { AUTHOR, useStored } from "../ui/stored";
import { useDebounced } from "../ui/useDebounced";

/** The number of change requests that wait for the user's review. Renders nothing for none. */
export function InboxCount() {
  const count = useInbox(useDebounced(useStored(AUTHOR), 400)).data?.toReview.length ?? 0;
  return (
    count > 0 && (
      <Badge className="muster-count" screenReaderText=" waiting for your review">
        {count}
      </Badge>
    )
  );
}
