import { Alert } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "react-router";
import type { ItemId } from "../../api/items";
import { resourceIn, useCan } from "../../api/permissions";
import { pollEvery } from "../../api/queries";
import { sourceQuery } from "../../api/sources";
import { sourceAddress } from "../../ui/addresses";
import { gitNoticeOf } from "./gitOrigin";

/** Each read compares all items with the commit, so the editor polls rarely. */
const POLL_MILLIS = 30_000;

/** Says that a Git source manages the item, and what the next commit does to an edit. */
export function GitNotice({
  id,
  exists,
  isSecret,
}: {
  id: ItemId;
  exists: boolean;
  isSecret: boolean;
}) {
  const { namespace, name } = id;
  const source = useQuery({
    ...sourceQuery(namespace),
    enabled: useCan("read", resourceIn(namespace, "configs")),
    refetchInterval: pollEvery(POLL_MILLIS),
  }).data;
  const notice = source && gitNoticeOf(source, { name, exists, isSecret });
  return (
    notice && (
      <Alert isInline component="p" variant="info" title={notice.title} className="muster-message">
        {notice.text} <Link to={sourceAddress(namespace)}>View the source</Link>
      </Alert>
    )
  );
}
