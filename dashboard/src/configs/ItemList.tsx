import { EmptyState, EmptyStateBody, Spinner } from "@patternfly/react-core";
import { useCallback, useEffect, useMemo } from "react";
import { Link } from "react-router";
import { itemAddress } from "../ui/addresses";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useItems, type Filter, type Item } from "./api";
import { itemColumns } from "./cells";
import type { ListenerCounts } from "./listenerCounts";
import { splitName } from "./names";
import { RolloutLink } from "./RolloutState";

/**
 * A page of search results can be almost empty, so pages are loaded until there are this many rows.
 */
const ROWS_MIN = 50;

/** A flat list of the items that match a filter. */
export function ItemList({
  namespace,
  filter,
  listenerCounts,
}: {
  namespace: string;
  filter: Filter;
  listenerCounts: ListenerCounts | undefined;
}) {
  const items = useItems(namespace, filter);
  const { fetchNextPage, hasNextPage, isFetching, isError } = items;
  const rows = useMemo(() => items.data?.pages.flatMap((page) => page.items) ?? [], [items.data]);
  const loadMore = useCallback(() => {
    if (hasNextPage && !isFetching && !isError) void fetchNextPage({ cancelRefetch: false });
  }, [fetchNextPage, hasNextPage, isFetching, isError]);
  useEffect(() => {
    if (rows.length < ROWS_MIN) loadMore();
  }, [rows.length, loadMore]);

  const columns = useMemo<Column<Item>[]>(
    () => [
      {
        name: "Name",
        width: "minmax(10rem, 3fr)",
        cell: (item) => (
          <span className="config-node">
            <ItemName namespace={namespace} item={item} />
            <RolloutLink namespace={namespace} name={item.name} />
          </span>
        ),
      },
      ...itemColumns(namespace, listenerCounts, (item: Item) => ({ ...item, item })),
    ],
    [namespace, listenerCounts],
  );

  return (
    <Loaded query={items}>
      {() =>
        rows.length === 0 && !hasNextPage ? (
          <EmptyState titleText="No matching items" headingLevel="h2" variant="sm">
            <EmptyStateBody>
              No item matches all filters. Content search is case-sensitive; name search is not.
            </EmptyStateBody>
          </EmptyState>
        ) : (
          <>
            <VirtualTable
              label="Items"
              rows={rows}
              columns={columns}
              keyOf={(item) => item.name}
              onEnd={loadMore}
            />
            <p className="config-count" role="status">
              {hasNextPage
                ? `${formatCount(rows.length, "item")} loaded. Scroll for more.`
                : formatCount(rows.length, "item")}{" "}
              {isFetching && <Spinner size="sm" aria-label="Loading" />}
            </p>
          </>
        )
      }
    </Loaded>
  );
}

function ItemName({ namespace, item }: { namespace: string; item: Item }) {
  const [folder, name] = splitName(item.name);
  return (
    <Link
      className="config-name"
      to={itemAddress(namespace, item.name)}
      // Gives the two spans a single accessible name.
      aria-label={item.name}
      title={[item.name, item.description].filter(Boolean).join("\n")}
    >
      <span className="muster-subtle">{folder}</span>
      <span>{name}</span>
    </Link>
  );
}
