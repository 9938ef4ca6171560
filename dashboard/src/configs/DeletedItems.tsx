import { Button, EmptyState, EmptyStateBody } from "@patternfly/react-core";
import { useEffect, useMemo, useState } from "react";
import { Link } from "react-router";
import type { ItemId } from "../api/items";
import { itemAddress } from "../ui/addresses";
import { HarmDialog } from "../ui/harms/HarmDialog";
import { useCheckedWrite } from "../ui/harms/useCheckedWrite";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { RollBackChangeDialog } from "../ui/plan/RollBackChangeDialog";
import { RelativeTime } from "../ui/time";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { restore, useDeletedItems, type DeletedItem } from "./api";
import { useCanPublish } from "./permissions";

/** Lists the deleted items that are still retained, and restores them. */
export function DeletedItems({ namespace, search }: { namespace: string; search: string }) {
  const deletedItems = useDeletedItems(namespace);
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = deletedItems;
  const loaded = useMemo(() => data?.pages.flatMap((page) => page.items) ?? [], [data]);
  const needle = search.trim().toLowerCase();
  const rows = loaded.filter(({ name }) => name.toLowerCase().includes(needle));
  // The server does not search deleted items, so a search needs all pages.
  const needsNextPage = needle !== "" && hasNextPage && !isFetching && !isError;
  useEffect(() => {
    if (needsNextPage) void fetchNextPage();
  }, [needsNextPage, fetchNextPage, data]);
  const shared = useMemo(() => sharedRevisions(loaded), [loaded]);
  const [undoing, setUndoing] = useState<number>();
  const columns = useMemo<Column<DeletedItem>[]>(
    () => [
      {
        name: "Name",
        width: "minmax(9rem, 2fr)",
        cell: ({ name }) => <span title={name}>{name}</span>,
      },
      {
        name: "Deleted",
        width: "minmax(8rem, 1fr)",
        wideOnly: true,
        cell: ({ at, author }) => (
          <>
            <RelativeTime at={at} />
            {author !== "" && <span className="muster-subtle"> by {author}</span>}
          </>
        ),
      },
      {
        name: "Message",
        wideOnly: true,
        cell: ({ message }) => <span title={message}>{message}</span>,
      },
      {
        name: "Actions",
        width: shared.size > 0 ? "12rem" : "8.5rem",
        cell: (item) =>
          item.renamedTo === undefined ? (
            <span className="muster-actions">
              <Restore namespace={namespace} item={item} />
              {shared.has(item.revision) && (
                <RestoreAll
                  namespace={namespace}
                  name={item.name}
                  onClick={() => setUndoing(item.revision)}
                />
              )}
            </span>
          ) : (
            <Link to={itemAddress(namespace, item.renamedTo)} title={item.renamedTo}>
              Renamed
            </Link>
          ),
      },
    ],
    [namespace, shared],
  );
  return (
    <>
      <Loaded query={deletedItems}>
        {() =>
          rows.length === 0 && !deletedItems.hasNextPage ? (
            <EmptyState
              titleText={needle === "" ? "No deleted items" : "No deleted item matches"}
              headingLevel="h2"
              variant="sm"
            >
              <EmptyStateBody>
                Deleted items can be restored here until their retention period ends.
              </EmptyStateBody>
            </EmptyState>
          ) : (
            <VirtualTable
              label="Deleted items"
              rows={rows}
              columns={columns}
              keyOf={({ name }) => name}
              onEnd={() => {
                if (deletedItems.hasNextPage && !deletedItems.isFetching)
                  void deletedItems.fetchNextPage();
              }}
            />
          )
        }
      </Loaded>
      {undoing !== undefined && (
        <RollBackChangeDialog
          namespace={namespace}
          revision={undoing}
          onClose={() => setUndoing(undefined)}
        />
      )}
    </>
  );
}

/** Returns the revisions that have deleted several of the items, as a folder's deletion does. */
function sharedRevisions(items: readonly DeletedItem[]): ReadonlySet<number> {
  const seen = new Set<number>();
  const shared = new Set<number>();
  for (const { revision } of items) (seen.has(revision) ? shared : seen).add(revision);
  return shared;
}

function RestoreAll({ onClick, ...id }: ItemId & { onClick: () => void }) {
  return (
    useCanPublish(id) && (
      <Button
        variant="link"
        isInline
        aria-label={`Restore all that was deleted with ${id.name}`}
        onClick={onClick}
      >
        Restore all
      </Button>
    )
  );
}

function Restore({ namespace, item }: { namespace: string; item: DeletedItem }) {
  const canPublish = useCanPublish({ namespace, name: item.name });
  const { restorable } = item;
  const restoring = useCheckedWrite({
    subject: [namespace, item.name, restorable],
    write: async (allow) => {
      if (restorable === undefined) return;
      const request = await restore(namespace, item.name, restorable, allow);
      notify(
        request ? `Opened change request ${request} for ${item.name}` : `Restored ${item.name}`,
      );
    },
    onError: (problem) => notify(`Could not restore ${item.name}: ${problem.message}`, "danger"),
  });
  if (restoring.isSuccess || !canPublish) {
    return <Link to={itemAddress(namespace, item.name)}>View</Link>;
  }
  return restorable === undefined ? (
    <span className="muster-subtle">Not restorable</span>
  ) : (
    <>
      <Button
        variant="secondary"
        size="sm"
        aria-label={`Restore ${item.name}`}
        isLoading={restoring.isPending}
        isDisabled={restoring.isPending}
        onClick={restoring.submit}
      >
        Restore
      </Button>
      <HarmDialog title={`Restore ${item.name}?`} action="Restore" check={restoring} />
    </>
  );
}
