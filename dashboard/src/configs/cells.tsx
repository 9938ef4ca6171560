import { Label } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { Link, useLocation } from "react-router";
import { bytes, counted, whole } from "../ui/numbers";
import { When } from "../ui/time";
import type { Column } from "../ui/VirtualTable";
import { useNewest, type Item, type Release } from "./api";
import { formatOf } from "./formats";
import { countByPrefix, type Line, type Listening } from "./listening";

/**
 * An item in the list or folder tree. Without `item`, its metadata comes from its latest release.
 */
export interface Entry {
  readonly name: string;
  readonly revision: number;
  readonly item?: Item;
}

type About = Pick<Release, "contentType" | "size" | "owner" | "labels">;

/** Renders its children once the item's metadata is available. */
function Known({
  namespace,
  entry,
  children,
}: {
  namespace: string;
  entry: Entry;
  children: (about: About) => ReactNode;
}) {
  const newest = useNewest(namespace, entry.name, entry.revision, entry.item === undefined);
  const about = entry.item ?? newest.data;
  return about && children(about);
}

function ReleaseNumber({ namespace, entry }: { namespace: string; entry: Entry }) {
  const newest = useNewest(namespace, entry.name, entry.revision, true).data;
  return newest && whole(newest.release);
}

function LastChange({ namespace, entry }: { namespace: string; entry: Entry }) {
  const newest = useNewest(namespace, entry.name, entry.revision, true).data;
  const at = entry.item?.modified ?? newest?.at;
  return (
    at !== undefined && (
      <span title={newest?.message}>
        <When at={at} />
        {newest?.author && <span className="muster-subtle"> by {newest.author}</span>}
      </span>
    )
  );
}

/** Shows how many listeners are up to date. */
export function Listeners({ line }: { line: Line }) {
  if (line.behind === 0) return <>{whole(line.listeners)} up to date</>;
  return (
    <Label isCompact status="warning">
      {whole(line.behind)} of {whole(line.listeners)} outdated
    </Label>
  );
}

function ListenersOfItem({ listening, name }: { listening: Listening; name: string }) {
  const line = listening.items.get(name);
  if (line !== undefined) return <Listeners line={line} />;
  const others = countByPrefix(listening, name);
  if (others > 0) return <span className="muster-subtle">{whole(others)} via folder</span>;
  return listening.complete && <span className="muster-subtle">none</span>;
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
export function aboutColumns<T>(
  namespace: string,
  listening: Listening | undefined,
  entryOf: (row: T) => Entry | undefined,
): Column<T>[] {
  const known = (row: T, children: (about: About, name: string) => ReactNode) => {
    const entry = entryOf(row);
    return (
      entry && (
        <Known namespace={namespace} entry={entry}>
          {(about) => children(about, entry.name)}
        </Known>
      )
    );
  };
  return [
    {
      name: "Type",
      width: "6rem",
      wideOnly: true,
      cell: (row) =>
        known(row, ({ contentType }, name) => (
          <span title={contentType}>{formatOf(contentType, name)?.name ?? "binary"}</span>
        )),
    },
    {
      name: "Size",
      width: "5rem",
      wideOnly: true,
      cell: (row) =>
        known(row, ({ size }) => <span title={counted(size, "byte")}>{bytes(size)}</span>),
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
      cell: (row) => {
        const entry = entryOf(row);
        return entry && <LastChange namespace={namespace} entry={entry} />;
      },
    },
    ...(listening === undefined
      ? []
      : [
          {
            name: "Listeners",
            width: "8rem",
            wideOnly: true,
            cell: (row: T) => {
              const entry = entryOf(row);
              return entry && <ListenersOfItem listening={listening} name={entry.name} />;
            },
          },
        ]),
    {
      name: "Owner",
      width: "6rem",
      wideOnly: true,
      cell: (row) => known(row, ({ owner }) => <span title={owner}>{owner}</span>),
    },
    {
      name: "Labels",
      width: "minmax(5rem, 1fr)",
      wideOnly: true,
      cell: (row) => known(row, ({ labels }) => <Labels labels={labels} />),
    },
  ];
}
