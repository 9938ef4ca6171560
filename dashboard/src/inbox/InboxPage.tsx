import { Alert, Badge, Label, Stack, Title } from "@patternfly/react-core";
import { Link } from "react-router";
import { useInbox, type InboxEntry } from "../api/inbox";
import { requestAddress } from "../ui/addresses";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { AUTHOR, useStored } from "../ui/stored";
import { RelativeTime } from "../ui/time";
import { VirtualTable, type Column } from "../ui/VirtualTable";

const COLUMNS: readonly Column<InboxEntry>[] = [
  {
    name: "Request",
    width: "minmax(9rem, 3fr)",
    cell: ({ namespace, number, message, firstItem }) => (
      <Link to={requestAddress(namespace, number)} title={message}>
        {number} · {message || firstItem}
      </Link>
    ),
  },
  { name: "Namespace", cell: ({ namespace }) => namespace },
  {
    name: "Changes",
    width: "minmax(7rem, 1.5fr)",
    wideOnly: true,
    cell: ({ firstItem, itemCount }) =>
      itemCount === 1 ? firstItem : formatCount(itemCount, "item"),
  },
  { name: "Author", wideOnly: true, cell: ({ author }) => author },
  { name: "Approvals", width: "7rem", wideOnly: true, cell: (entry) => <Approvals {...entry} /> },
  {
    name: "Updated",
    width: "9rem",
    wideOnly: true,
    cell: ({ modified }) => <RelativeTime at={modified} />,
  },
];

/** The open change requests of all namespaces that the user made or can act on. */
export function InboxPage() {
  const inbox = useInbox(useStored(AUTHOR));
  return (
    <Screen lists="/namespaces" title="Inbox">
      <Loaded query={inbox}>
        {({ toReview, toPublish, own, truncated }) => (
          <Stack hasGutter>
            {truncated && (
              <Alert isInline component="p" variant="warning" title="Some requests are not listed">
                Open the Change requests page of a namespace to see all of its requests.
              </Alert>
            )}
            <Requests title="Waiting for your review" entries={toReview} />
            {toPublish.length > 0 && (
              <Requests title="Approved, not published" entries={toPublish} />
            )}
            <Requests title="Your requests" entries={own} />
          </Stack>
        )}
      </Loaded>
    </Screen>
  );
}

function Requests({ title, entries }: { title: string; entries: readonly InboxEntry[] }) {
  return (
    <>
      <Title headingLevel="h2" size="lg">
        {title} {entries.length > 0 && <Badge isRead>{entries.length}</Badge>}
      </Title>
      {entries.length === 0 ? (
        <p className="muster-subtle">No open change requests.</p>
      ) : (
        <div>
          <VirtualTable
            label={title}
            rows={entries}
            columns={COLUMNS}
            keyOf={({ namespace, number }) => `${namespace}/${number}`}
          />
        </div>
      )}
    </>
  );
}

function Approvals({ state, approvals, approvalsRequired }: InboxEntry) {
  if (state === "scheduled") {
    return (
      <Label isCompact color="purple">
        scheduled
      </Label>
    );
  }
  return (
    <Label isCompact color={approvals >= Math.max(approvalsRequired, 1) ? "green" : "grey"}>
      {approvalsRequired === 0 ? `${approvals}, optional` : `${approvals} of ${approvalsRequired}`}
    </Label>
  );
}
