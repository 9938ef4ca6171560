import { Button } from "@patternfly/react-core";
import AngleDownIcon from "@patternfly/react-icons/dist/esm/icons/angle-down-icon";
import AngleRightIcon from "@patternfly/react-icons/dist/esm/icons/angle-right-icon";
import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useMemo, useRef, type KeyboardEvent } from "react";
import { useNavigate } from "react-router";
import { whole } from "../ui/numbers";
import { treeAddress } from "../ui/treeScreens";
import { parentOf, type Folders, type Shown } from "./folders";
import { rowsOf, type Row } from "./rows";

const ROW_HEIGHT = 30;
const OVERSCAN = 20;

/** A virtualized view of the expanded nodes. It loads more children as the user scrolls. */
export function TreeView({
  shown,
  folders,
  selected,
}: {
  shown: Shown;
  folders: Folders;
  selected: string;
}) {
  const viewport = useRef<HTMLDivElement>(null);
  const navigate = useNavigate();
  const rows = useMemo(() => rowsOf(shown, selected), [shown, selected]);
  const at = rows.findIndex((row) => row.kind === "node" && row.path === selected);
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

  const row = rows[at];
  /** The selected row's temporary index while its siblings load and push it down. */
  const passing = row?.kind === "node" && row.line === undefined ? at : undefined;
  const there = at >= 0;
  useEffect(() => {
    if (there) virtualizer.scrollToIndex(at);
    // Scrolls only when the selection changes or loads, not when rows above it are added or removed.
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [selected, there, passing]);

  const seen = virtualizer.getVirtualItems();
  const wanted = seen
    .map(({ index }) => rows[index])
    .filter((row) => row?.kind === "more")
    .map((row) => row.path)
    .join("\n");
  useEffect(() => {
    for (const path of wanted.split("\n")) {
      // A failed page is retried only by a click.
      if (path !== "" && !shown.folders.get(path)?.problem) void folders.more(path);
    }
    // Runs again after each page, because the end of the list may still be visible.
  }, [wanted, folders, shown]);

  const select = (row: Row | undefined) => {
    if (row?.kind === "node") {
      void navigate(treeAddress(row.path), { replace: true, state: "still" });
    }
  };
  const keys = (event: KeyboardEvent) => {
    const step = (by: 1 | -1) => {
      let next = at + by;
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
      onKeyDown={keys}
      {...(seen.some(({ index }) => index === at) && { "aria-activedescendant": `tree-${at}` })}
    >
      <div
        role="presentation"
        className="muster-canvas"
        style={{ height: virtualizer.getTotalSize() }}
      >
        {seen.map(({ index, key, start }) => {
          const row = rows[index];
          return (
            row !== undefined && (
              <div
                key={key}
                role="presentation"
                className="tree-row"
                style={{ transform: `translateY(${start}px)` }}
              >
                <Line
                  row={row}
                  id={`tree-${index}`}
                  selected={index === at}
                  problem={shown.folders.get(row.path)?.problem?.message}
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

function Line({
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
          <Button variant="link" isInline onClick={() => void folders.more(row.path)}>
            {problem} Try again
          </Button>
        )}
      </div>
    );
  }
  const children = row.line?.children ?? 0;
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
      {row.line !== undefined && row.line.kind !== "persistent" && (
        <span className="muster-subtle tree-fact">{row.line.kind}</span>
      )}
      {children > 0 && <span className="muster-subtle tree-fact">{whole(children)}</span>}
    </div>
  );
}
