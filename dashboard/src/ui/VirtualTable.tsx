import { useVirtualizer } from "@tanstack/react-virtual";
import { useEffect, useRef, type ReactNode } from "react";

export interface Column<T> {
  readonly name: string;
  /** A CSS `grid-template-columns` track size. */
  readonly width?: string;
  readonly cell: (row: T) => ReactNode;
  /** Hides the column on narrow screens. */
  readonly wideOnly?: boolean;
  /** Keeps the column in view while the others scroll sideways. */
  readonly isPinned?: boolean;
}

const ROW_HEIGHT = 44;
const OVERSCAN = 12;
/** `onEnd` is called when at most this many rows remain below the viewport. */
const END_ROWS = 100;

/** A table that renders only its visible rows. All rows have the same height. */
export function VirtualTable<T>({
  label,
  rows,
  columns,
  keyOf,
  onEnd,
}: {
  label: string;
  rows: readonly T[];
  columns: readonly Column<T>[];
  keyOf: (row: T) => string;
  /**
   * Called when the user nears the last row. It may be called repeatedly until more rows arrive.
   */
  onEnd?: (() => void) | undefined;
}) {
  const viewport = useRef<HTMLDivElement>(null);
  const header = useRef<HTMLDivElement>(null);
  // eslint-disable-next-line react-hooks/incompatible-library -- its functions never leave this component
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => viewport.current,
    estimateSize: () => ROW_HEIGHT,
    overscan: OVERSCAN,
    getItemKey: (index) => {
      const row = rows[index];
      return row === undefined ? index : keyOf(row);
    },
  });
  const lastVisible = virtualizer.getVirtualItems().at(-1)?.index ?? -1;
  const nearEnd = lastVisible >= rows.length - END_ROWS;
  useEffect(() => {
    if (nearEnd) onEnd?.();
  }, [nearEnd, onEnd, rows.length]);
  const template = columns.map((column) => column.width ?? "minmax(6rem, 1fr)").join(" ");
  const narrow = columns
    .filter((column) => !column.wideOnly)
    .map((column) => column.width ?? "minmax(4rem, 1fr)")
    .join(" ");
  const widths = { "--wide": template, "--narrow": narrow } as React.CSSProperties;
  return (
    <div
      className="muster-table"
      role="table"
      aria-label={label}
      aria-rowcount={rows.length + 1}
      style={widths}
    >
      <div ref={header} role="rowgroup" className="muster-head">
        <div role="row" aria-rowindex={1} className="muster-row muster-header">
          {columns.map((column) => (
            <div key={column.name} role="columnheader" className={classOf(column)}>
              {column.name}
            </div>
          ))}
        </div>
      </div>
      <div
        ref={viewport}
        role="rowgroup"
        className="muster-viewport"
        tabIndex={0}
        aria-label={label}
        onScroll={({ currentTarget }) => {
          if (header.current) header.current.scrollLeft = currentTarget.scrollLeft;
        }}
      >
        <div
          role="presentation"
          className="muster-canvas"
          style={{ height: virtualizer.getTotalSize() }}
        >
          {virtualizer.getVirtualItems().map((item) => {
            const row = rows[item.index];
            return (
              row !== undefined && (
                <div
                  key={item.key}
                  role="row"
                  aria-rowindex={item.index + 2}
                  className="muster-row"
                  style={{ transform: `translateY(${item.start}px)` }}
                >
                  {columns.map((column) => (
                    <div key={column.name} role="cell" className={classOf(column)}>
                      {column.cell(row)}
                    </div>
                  ))}
                </div>
              )
            );
          })}
        </div>
      </div>
    </div>
  );
}

function classOf<T>(column: Column<T>): string {
  if (column.isPinned) return "muster-cell muster-pinned";
  return column.wideOnly ? "muster-cell muster-wide" : "muster-cell";
}
