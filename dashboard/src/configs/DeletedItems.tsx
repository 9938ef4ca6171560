import { Button, EmptyState, EmptyStateBody } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useMemo } from "react";
import { Link } from "react-router";
import { itemAddress } from "../ui/addresses";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { When } from "../ui/time";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { restore, useGone, type Gone } from "./api";
import { useCanPublish } from "./permissions";
import { useApprovals } from "./requests/api";

/** Lists the deleted items that are still retained, and restores them. */
export function DeletedItems({ namespace }: { namespace: string }) {
  const gone = useGone(namespace);
  const rows = gone.data?.pages.flatMap((page) => page.items) ?? [];
  const columns = useMemo<Column<Gone>[]>(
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
            <When at={at} />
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
        width: "8.5rem",
        cell: (item) => <Restore namespace={namespace} gone={item} />,
      },
    ],
    [namespace],
  );
  return (
    <Loaded query={gone}>
      {() =>
        rows.length === 0 && !gone.hasNextPage ? (
          <EmptyState titleText="No deleted items" headingLevel="h2" variant="sm">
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
              if (gone.hasNextPage && !gone.isFetching) void gone.fetchNextPage();
            }}
          />
        )
      }
    </Loaded>
  );
}

function Restore({ namespace, gone }: { namespace: string; gone: Gone }) {
  const canPublish = useCanPublish({ namespace, name: gone.name });
  // The item's own page can restore it through a change request.
  const isReviewed = useApprovals(namespace) > 0;
  const restoring = useMutation({
    mutationFn: () => restore(namespace, gone),
    onSuccess: () => notify(`Restored ${gone.name}`),
    onError: (problem) => notify(`Could not restore ${gone.name}: ${problem.message}`, "danger"),
  });
  if (restoring.isSuccess || !canPublish || isReviewed) {
    return <Link to={itemAddress(namespace, gone.name)}>View</Link>;
  }
  return gone.restorable === undefined ? (
    <span className="muster-subtle">Not restorable</span>
  ) : (
    <Button
      variant="secondary"
      size="sm"
      aria-label={`Restore ${gone.name}`}
      isLoading={restoring.isPending}
      isDisabled={restoring.isPending}
      onClick={() => restoring.mutate()}
    >
      Restore
    </Button>
  );
}
