import type { ReactNode } from "react";
import { Link, useLocation } from "react-router";
import { formatBytes, formatCount, formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { Column } from "../ui/VirtualTable";
import { useLatestRelease, type Item, type Release } from "./api";
import { formatOf } from "./formats";
import { countByPrefix, type ListenerCounts } from "./listenerCounts";
import { ListenerStatus } from "./ListenerStatus";

/**
 * An item in the list or folder tree. Without `item`, its metadata comes from its latest release.
 */
export interface Entry {
  readonly name: string;
  readonly revision: number;
  readonly item?: Item;
}

type ItemMetadata = Pick<Release, "contentType" | "size" | "owner" | "labels">;

/** Renders its children once the item's metadata is available. */
function WithMetadata({
  namespace,
  entry,
  children,
}: {
  namespace: string;
  entry: Entry;
  children: (metadata: ItemMetadata) => ReactNode;
}) {
  const newest = useLatestRelease(namespace, entry.name, entry.revision, entry.item === undefined);
  const metadata = entry.item ?? newest.data;
  return metadata && children(metadata);
}

function ReleaseNumber({ namespace, entry }: { namespace: string; entry: Entry }) {
  const newest = useLatestRelease(namespace, entry.name, entry.revision, true).data;
  return newest && formatNumber(newest.release);
}

function LastChange({ namespace, entry }: { namespace: string; entry: Entry }) {
  const newest = useLatestRelease(namespace, entry.name, entry.revision, true).data;
  const at = entry.item?.modified ?? newest?.at;
  return (
    at !== undefined && (
      <span title={newest?.message}>
        <RelativeTime at={at} />
        {newest?.author && <span className="muster-subtle"> by {newest.author}</span>}
      </span>
    )
  );
}

function ListenersOfItem({
  listenerCounts,
  name,
}: {
  listenerCounts: ListenerCounts;
  name: string;
}) {
  const counts = listenerCounts.items.get(name);
  if (counts !== undefined) return <ListenerStatus counts={counts} />;
  const others = countByPrefix(listenerCounts, name);
  if (others > 0) return <span className="muster-subtle">{formatNumber(others)} via folder</span>;
  return listenerCounts.complete && <span className="muster-subtle">none</span>;
}

/** An item's labels. Each links to the list filtered by that label. */
function Labels({ labels }: { labels: Readonly<Record<string, string>> }) {
  const { pathname } = useLocation();
  const entries = Object.entries(labels);
  return entries.map(([name, value]) => {
    const label = `${name}=${value}`;
    return (
      <Link
        key={name}
        className="config-label"
        title={`Filter by ${label}`}
        to={{ pathname, search: `?${new URLSearchParams({ label }).toString()}` }}
      >
        {label}
      </Link>
    );
  });
}

/** Returns the columns shared by the list and the folder tree. `entryOf` extracts a row's item. */
export function itemColumns<T>(
  namespace: string,
  listenerCounts: ListenerCounts | undefined,
  entryOf: (row: T) => Entry | undefined,
): Column<T>[] {
  const withMetadata = (row: T, children: (metadata: ItemMetadata, name: string) => ReactNode) => {
    const entry = entryOf(row);
    return (
      entry && (
        <WithMetadata namespace={namespace} entry={entry}>
          {(metadata) => children(metadata, entry.name)}
        </WithMetadata>
      )
    );
  };
  return [
    {
      name: "Type",
      width: "6rem",
      wideOnly: true,
      cell: (row) =>
        withMetadata(row, ({ contentType }, name) => (
          <span title={contentType}>{formatOf(contentType, name)?.name ?? "binary"}</span>
        )),
    },
    {
      name: "Size",
      width: "5rem",
      wideOnly: true,
      cell: (row) =>
        withMetadata(row, ({ size }) => (
          <span title={formatCount(size, "byte")}>{formatBytes(size)}</span>
        )),
    },
    {
      name: "Release",
      width: "5.5rem",
      wideOnly: true,
      cell: (row) => {
        const entry = entryOf(row);
        return entry && <ReleaseNumber namespace={namespace} entry={entry} />;
      },
    },
    {
      name: "Last modified",
      width: "minmax(9rem, 11rem)",
      wideOnly: true,
      cell: (row) => {
        const entry = entryOf(row);
        return entry && <LastChange namespace={namespace} entry={entry} />;
      },
    },
    ...(listenerCounts === undefined
      ? []
      : [
          {
            name: "Listeners",
            width: "9rem",
            wideOnly: true,
            cell: (row: T) => {
              const entry = entryOf(row);
              return entry && <ListenersOfItem listenerCounts={listenerCounts} name={entry.name} />;
            },
          },
        ]),
    {
      name: "Owner",
      width: "6rem",
      wideOnly: true,
      cell: (row) => withMetadata(row, ({ owner }) => <span title={owner}>{owner}</span>),
    },
    {
      name: "Labels",
      width: "minmax(5rem, 1fr)",
      wideOnly: true,
      cell: (row) => withMetadata(row, ({ labels }) => <Labels labels={labels} />),
    },
  ];
}
