import { Button } from "@patternfly/react-core";
import AngleDownIcon from "@patternfly/react-icons/dist/esm/icons/angle-down-icon";
import AngleRightIcon from "@patternfly/react-icons/dist/esm/icons/angle-right-icon";
import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useMemo, useRef, type KeyboardEvent } from "react";
import { useNavigate } from "react-router";
import { formatNumber } from "../ui/numbers";
import { treeAddress } from "../ui/treeScreens";
import { parentOf, type Folders, type TreeState } from "./folders";
import { rowsOf, type Row } from "./rows";

const ROW_HEIGHT = 30;
const OVERSCAN = 20;

/** A virtualized view of the expanded nodes. It loads more children as the user scrolls. */
export function TreeView({
  tree,
  folders,
  selected,
}: {
  tree: TreeState;
  folders: Folders;
  selected: string;
}) {
  const viewport = useRef<HTMLDivElement>(null);
  const navigate = useNavigate();
  const rows = useMemo(() => rowsOf(tree, selected), [tree, selected]);
  const selectedIndex = rows.findIndex((row) => row.kind === "node" && row.path === selected);
  // eslint-disable-next-line react-hooks/incompatible-library -- its functions never leave this component
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => viewport.current,
    estimateSize: () => ROW_HEIGHT,
    overscan: OVERSCAN,
    getItemKey: (index) => {
      const row = rows[index];
      return row === undefined ? index : `${row.kind} ${row.path}`;
    },
  });

  const row = rows[selectedIndex];
  /** The selected row's temporary index while its siblings load and push it down. */
  const temporaryIndex =
    row?.kind === "node" && row.summary === undefined ? selectedIndex : undefined;
  const hasSelection = selectedIndex >= 0;
  useEffect(() => {
    if (hasSelection) virtualizer.scrollToIndex(selectedIndex);
    // Scrolls only when the selection changes or loads, not when rows above it come and go.
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [selected, hasSelection, temporaryIndex]);

  const visible = virtualizer.getVirtualItems();
  const pathsToLoad = visible
    .map(({ index }) => rows[index])
    .filter((row) => row?.kind === "more")
    .map((row) => row.path)
    .join("\n");
  useEffect(() => {
    for (const path of pathsToLoad.split("\n")) {
      // A failed page is retried only by a click, or when the server is back.
      if (path !== "" && !tree.folders.get(path)?.problem) void folders.loadMore(path);
    }
    // Runs again after each page, because the end of the list may still be visible.
  }, [pathsToLoad, folders, tree]);

  const select = (row: Row | undefined) => {
    if (row?.kind === "node") {
      void navigate(treeAddress(row.path), { replace: true, state: "still" });
    }
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = (by: 1 | -1) => {
      let next = selectedIndex + by;
      while (rows[next]?.kind === "more") next += by;
      select(rows[next]);
    };
    if (event.key === "ArrowDown") step(1);
    else if (event.key === "ArrowUp") step(-1);
    else if (row?.kind === "node" && event.key === "ArrowRight") {
      if (row.open) step(1);
      else folders.reveal(row.path, true);
    } else if (row?.kind === "node" && event.key === "ArrowLeft") {
      if (row.open) folders.close(row.path);
      else select(rows.find((each) => each.kind === "node" && each.path === parentOf(row.path)));
    } else return;
    event.preventDefault();
  };

  return (
    <div
      ref={viewport}
      className="tree-viewport"
      role="tree"
      aria-label="Nodes"
      tabIndex={0}
      onKeyDown={onKeyDown}
      {...(visible.some(({ index }) => index === selectedIndex) && {
        "aria-activedescendant": `tree-${selectedIndex}`,
      })}
    >
      <div
        role="presentation"
        className="muster-canvas"
        style={{ height: virtualizer.getTotalSize() }}
      >
        {visible.map(({ index, key, start }) => {
          const row = rows[index];
          return (
            row !== undefined && (
              <div
                key={key}
                role="presentation"
                className="tree-row"
                style={{ transform: `translateY(${start}px)` }}
              >
                <TreeRow
                  row={row}
                  id={`tree-${index}`}
                  selected={index === selectedIndex}
                  problem={tree.folders.get(row.path)?.problem?.message}
                  folders={folders}
                />
              </div>
            )
          );
        })}
      </div>
    </div>
  );
}

function TreeRow({
  row,
  id,
  selected,
  problem,
  folders,
}: {
  row: Row;
  id: string;
  selected: boolean;
  problem: string | undefined;
  folders: Folders;
}) {
  const navigate = useNavigate();
  const indent = { paddingInlineStart: `${(row.depth - 1) * 1.1}rem` };
  if (row.kind === "more") {
    return (
      <div className="tree-line muster-subtle" style={indent}>
        <span className="tree-caret" />
        {problem === undefined ? (
          "…"
        ) : (
          <Button variant="link" isInline onClick={() => void folders.loadMore(row.path)}>
            {problem} Try again
          </Button>
        )}
      </div>
    );
  }
  const children = row.summary?.children ?? 0;
  return (
    <div
      id={id}
      role="treeitem"
      aria-level={row.depth}
      aria-selected={selected}
      {...(children > 0 && { "aria-expanded": row.open })}
      className="tree-line tree-node"
      style={indent}
      onClick={() => void navigate(treeAddress(row.path))}
    >
      <span
        className="tree-caret"
        onClick={(event) => {
          if (children === 0) return;
          event.stopPropagation();
          if (row.open) folders.close(row.path);
          else folders.reveal(row.path, true);
        }}
      >
        {children > 0 && (row.open ? <AngleDownIcon /> : <AngleRightIcon />)}
      </span>
      <span className="tree-name">{row.name}</span>
      {row.summary !== undefined && row.summary.kind !== "persistent" && (
        <span className="muster-subtle tree-fact">{row.summary.kind}</span>
      )}
      {children > 0 && <span className="muster-subtle tree-fact">{formatNumber(children)}</span>}
    </div>
  );
}
