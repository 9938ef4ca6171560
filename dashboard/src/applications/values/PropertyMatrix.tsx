import { Button, Checkbox, Switch } from "@patternfly/react-core";
import { useState, type CSSProperties } from "react";
import { resourceIn, usePermissions } from "../../api/permissions";
import { matches } from "./search";
import { comparedChars } from "../../ui/ComparedValue";
import { SearchField } from "../../ui/SearchField";
import { formatCount } from "../../ui/numbers";
import { useUrlState } from "../../ui/useUrlState";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import { AddProperty } from "./AddProperty";
import type { ValueColumn } from "./api";
import { KeyPanel } from "./KeyPanel";
import { matrixOf, type Row } from "./matrix";
import { PromoteDialog } from "./PromoteDialog";
import { PropertyDialog } from "./PropertyDialog";
import { usePendingValues } from "./pendingValues";
import { ValueCell } from "./ValueCell";

/** The keys and four profiles fit on a screen of 1,440 pixels. */
const COLUMN_REM_MIN = 13;
/** A column grows to show its differences, as long as the keys and two columns still fit. */
const COLUMN_REM_MAX = 25;
const PICK_REM = 3.5;
/** The keys stay in view, so on a phone they must leave room for a value. */
const KEY_WIDTH = `min(${COLUMN_REM_MIN}rem, 33vw)`;
/** The width of a character of a value, and of a cell's padding and edit button. */
const CHAR_REM = 0.53;
const CELL_REM = 4;

function columnRem(rows: readonly Row[], index: number): number {
  const chars = rows.reduce((most, { cells }) => {
    const { property, other } = cells[index] ?? {};
    // The width must not tell anything about a secret.
    return property && other && !property.secret && !other.secret
      ? Math.max(most, comparedChars(property.value, other.value))
      : most;
  }, 0);
  return Math.min(COLUMN_REM_MAX, Math.max(COLUMN_REM_MIN, CELL_REM + chars * CHAR_REM));
}

/** A row per key and a column per configuration. Each cell shows its origin and can be edited. */
export function PropertyMatrix({
  namespace,
  app,
  columns,
  baseline,
}: {
  /** The namespace and application of the page. Columns may show others. */
  namespace: string;
  app: string;
  columns: readonly ValueColumn[];
  /** Names what the highlighted cells differ from. */
  baseline: string;
}) {
  const { canWithin } = usePermissions();
  const [search, setSearch] = useUrlState("search");
  const [only, setOnly] = useUrlState("only");
  const [inspected, setInspected] = useUrlState("key");
  const [editing, setEditing] = useState<{ key: string; title: string }>();
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const [isPromoting, setPromoting] = useState(false);
  const edited = columns.find(({ title }) => title === editing?.title);
  // With labels or several profiles, another file could take precedence over the edited one.
  const isPlain = (column: ValueColumn) =>
    column.app === app && column.labels === "" && !column.profile.includes(",");
  const editable = columns
    .filter(
      (column) => isPlain(column) && canWithin("publish", resourceIn(column.namespace, "configs")),
    )
    .map(({ title }) => title);
  const ours = usePendingValues(namespace);
  const theirs = usePendingValues(
    columns.find((each) => each.namespace !== namespace)?.namespace ?? "",
  );
  const pending = columns.map((column) => (column.namespace === namespace ? ours : theirs)(column));
  const rows = matrixOf(
    columns,
    [...pending, ...columns.map(({ canary }) => canary)].flatMap((values) => [
      ...(values?.keys() ?? []),
    ]),
  );
  const differing = rows.filter(({ cells }) => cells.some(({ differs }) => differs));
  const shown = (only ? differing : rows).filter(
    ({ key, cells }) =>
      key.includes(search) || cells.some(({ property }) => property && matches(property, search)),
  );
  const differingKeys = new Set(differing.map(({ key }) => key));
  // A key that no longer differs, for example because it was promoted, drops out of the selection.
  const picked = new Set(ticked.filter((key) => differingKeys.has(key)));
  const namespaces = [...new Set(columns.map((column) => column.namespace))];
  const promotionTargets = namespaces.filter(
    (name) =>
      namespaces.length > 1 &&
      columns.every(isPlain) &&
      canWithin("publish", resourceIn(name, "configs")),
  );
  const pickColumn: Column<Row> = {
    name: "Pick",
    width: `${PICK_REM}rem`,
    cell: ({ key }) =>
      differingKeys.has(key) && (
        <Checkbox
          id={`pick-${encodeURIComponent(key)}`}
          aria-label={`Pick ${key}`}
          isChecked={picked.has(key)}
          onChange={(_, checked) =>
            setTicked(checked ? [...picked, key] : [...picked].filter((each) => each !== key))
          }
        />
      ),
  };

  const widths = columns.map((_, index) => columnRem(differing, index));
  const valuesRem = widths.reduce(
    (sum, width) => sum + width,
    promotionTargets.length > 0 ? PICK_REM : 0,
  );
  const style = { "--key-width": KEY_WIDTH, "--values-width": `${valuesRem}rem` } as CSSProperties;
  const tableColumns: Column<Row>[] = [
    {
      name: "Key",
      width: `minmax(${KEY_WIDTH}, 1fr)`,
      isPinned: true,
      cell: ({ key }) => (
        <Button
          variant="link"
          isInline
          className="muster-mono application-key"
          title={key}
          onClick={() => setInspected(key)}
        >
          {key}
        </Button>
      ),
    },
    ...columns.map((column, index) => ({
      name: column.title,
      width: `minmax(${widths[index] ?? COLUMN_REM_MIN}rem, 1fr)`,
      cell: ({ key, cells }: Row) => (
        <ValueCell
          name={key}
          column={column}
          cell={cells[index] ?? { differs: false }}
          pending={pending[index]?.get(key)}
          onEdit={
            editable.includes(column.title)
              ? () => setEditing({ key, title: column.title })
              : undefined
          }
        />
      ),
    })),
  ];

  return (
    <>
      <div className="application-bar">
        <SearchField label="Filter keys and values" value={search} onChange={setSearch} />
        <Switch
          label="Differences only"
          isChecked={only !== ""}
          onChange={(_, checked) => setOnly(checked ? "differing" : "")}
        />
        <span className="muster-spacer" />
        {promotionTargets.length > 0 && (
          <Button
            variant={picked.size > 0 ? "primary" : "secondary"}
            onClick={() => setPromoting(true)}
          >
            Promote {picked.size > 0 ? formatCount(picked.size, "key") : "items"}
          </Button>
        )}
        {editable.length > 0 && (
          <AddProperty columns={editable} onAdd={(key, title) => setEditing({ key, title })} />
        )}
      </div>
      <div className={inspected === "" ? undefined : "values-beside"}>
        <div className="application-scroll" style={style}>
          <VirtualTable
            label="Values"
            rows={shown}
            columns={promotionTargets.length > 0 ? [pickColumn, ...tableColumns] : tableColumns}
            keyOf={({ key }) => key}
          />
        </div>
        {inspected !== "" && (
          <KeyPanel
            key={inspected}
            namespace={namespace}
            name={inspected}
            columns={columns}
            onClose={() => setInspected("")}
          />
        )}
      </div>
      <p className="muster-subtle" role="status">
        Showing {shown.length} of {formatCount(rows.length, "key")}.{" "}
        {columns.length > 1 &&
          `${formatCount(differing.length, "key differs", "keys differ")} from ${baseline}.`}
      </p>
      {isPromoting && (
        <PromoteDialog
          columns={columns}
          picked={picked}
          targets={promotionTargets}
          onClose={() => setPromoting(false)}
        />
      )}
      {editing && edited && (
        <PropertyDialog
          column={edited}
          name={editing.key}
          earlier={pending[columns.indexOf(edited)]?.get(editing.key)?.edit}
          onClose={() => setEditing(undefined)}
        />
      )}
    </>
  );
}
