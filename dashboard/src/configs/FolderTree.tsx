import { Button, Spinner } from "@patternfly/react-core";
import AngleDownIcon from "@patternfly/react-icons/dist/esm/icons/angle-down-icon";
import AngleRightIcon from "@patternfly/react-icons/dist/esm/icons/angle-right-icon";
import { useQueries } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { Link } from "react-router";
import { itemAddress } from "../ui/addresses";
import { ProblemAlert } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { folderQuery } from "./api";
import { itemColumns, type Entry } from "./cells";
import { ListenerStatus } from "./ListenerStatus";
import type { ListenerCounts } from "./listenerCounts";
import { RolloutLink, FolderRollouts } from "./RolloutState";
import { rowsOf, type TreeRow } from "./tree";

const INITIAL_ENTRIES = 1_000;
/** "Show more" multiplies the number of loaded entries by this factor. */
const GROWTH = 5;
/** Separates the open folders in the URL. A name cannot contain two consecutive slashes. */
const SEPARATOR = "//";

/** A tree of folders and items. Each folder is loaded when it is expanded. */
export function FolderTree({
  namespace,
  folder,
  listenerCounts,
}: {
  namespace: string;
  folder: string;
  listenerCounts: ListenerCounts | undefined;
}) {
  const [opened, setOpened] = useUrlState("open");
  const [sizes, setSizes] = useState<Readonly<Record<string, number>>>({});
  const open = useMemo(() => (opened === "" ? [] : opened.split(SEPARATOR)), [opened]);
  const shown = [folder, ...open.filter((path) => path !== folder)];
  const folderQueries = useQueries({
    queries: shown.map((path) => folderQuery(namespace, path, sizes[path] ?? INITIAL_ENTRIES)),
  });
  const problem = folderQueries[0]?.error;
  const rows = rowsOf(
    folder,
    new Map(shown.map((path, index) => [path, folderQueries[index]?.data])),
  );

  const columns = useMemo<Column<TreeRow>[]>(() => {
    const toggle = (path: string) =>
      setOpened(
        (open.includes(path) ? open.filter((each) => each !== path) : [...open, path]).join(
          SEPARATOR,
        ),
      );
    const grow = (path: string) =>
      setSizes((before) => ({ ...before, [path]: (before[path] ?? INITIAL_ENTRIES) * GROWTH }));
    return [
      {
        name: "Name",
        width: "minmax(10rem, 3fr)",
        cell: (row) => (
          <TreeName
            namespace={namespace}
            row={row}
            listenerCounts={listenerCounts}
            onToggle={toggle}
            onMore={grow}
          />
        ),
      },
      ...itemColumns(namespace, listenerCounts, entryOf),
    ];
  }, [namespace, listenerCounts, open, setOpened]);

  if (problem && folderQueries[0]?.data === undefined) {
    return <ProblemAlert problem={problem} onRetry={() => void folderQueries[0]?.refetch()} />;
  }
  return (
    <VirtualTable
      label="Folders and items"
      rows={rows}
      columns={columns}
      keyOf={(row) => `${row.kind} ${row.path}`}
    />
  );
}

function entryOf(row: TreeRow): Entry | undefined {
  return row.kind === "node" && row.isItem
    ? { name: row.path, revision: row.child.modifiedRevision }
    : undefined;
}

function TreeName({
  namespace,
  row,
  listenerCounts,
  onToggle,
  onMore,
}: {
  namespace: string;
  row: TreeRow;
  listenerCounts: ListenerCounts | undefined;
  onToggle: (path: string) => void;
  onMore: (path: string) => void;
}) {
  const indent = { paddingInlineStart: `${row.depth * 1.5}rem` };
  if (row.kind !== "node") {
    return (
      <span className="config-node" style={indent}>
        {row.kind === "loading" ? (
          <Spinner size="md" aria-label="Loading" />
        ) : (
          <Button variant="link" isInline onClick={() => onMore(row.path)}>
            Show more
          </Button>
        )}
      </span>
    );
  }
  const { child, path, isFolder, isItem, isOpen } = row;
  const folderListeners = listenerCounts?.prefixes.get(`${path}/`);
  return (
    <span className="config-node" style={indent}>
      {isFolder ? (
        <button
          type="button"
          className="config-toggle"
          aria-expanded={isOpen}
          aria-label={`Folder ${child.name}`}
          onClick={() => onToggle(path)}
        >
          {isOpen ? <AngleDownIcon /> : <AngleRightIcon />}
          {!isItem && (
            <span className="config-folder" title={path}>
              {child.name}/
            </span>
          )}
        </button>
      ) : (
        <span className="config-leaf" />
      )}
      {isItem && (
        <>
          <Link to={itemAddress(namespace, path)} title={path}>
            {child.name}
          </Link>
          <RolloutLink namespace={namespace} name={path} />
        </>
      )}
      {isFolder && (
        <>
          <span className="muster-subtle muster-wide">
            {formatCount(child.children, "entry", "entries")}
          </span>
          {!isOpen && <FolderRollouts namespace={namespace} folder={path} />}
          {folderListeners && <ListenerStatus counts={folderListeners} />}
          <Link
            className="config-enter"
            aria-label={`Open ${child.name}`}
            to={`/ns/${encodeURIComponent(namespace)}/configs?${new URLSearchParams({ in: path }).toString()}`}
          >
            Open
          </Link>
        </>
      )}
    </span>
  );
}
