import { Button, Switch } from "@patternfly/react-core";
import PencilAltIcon from "@patternfly/react-icons/dist/esm/icons/pencil-alt-icon";
import { useState } from "react";
import { resourceIn, usePermissions } from "../api/permissions";
import type { Configuration } from "./effective/api";
import { SourceLink } from "./effective/SourceLink";
import { matches } from "./effective/search";
import { SearchField } from "../ui/SearchField";
import { formatCount } from "../ui/numbers";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { AddProperty } from "./AddProperty";
import type { Scope } from "./api";
import { matrixOf, type Row } from "./matrix";
import { PropertyDialog } from "./PropertyDialog";
import { PropertyValue } from "./PropertyValue";

type MatrixColumn = Configuration & Scope & { readonly title: string };

const COLUMN_REM_MIN = 13;

/** A row per key and a column per configuration. Each cell shows its origin and can be edited. */
export function PropertyMatrix({
  columns,
  baseline,
}: {
  columns: readonly MatrixColumn[];
  /** Names what the highlighted cells differ from. */
  baseline: string;
}) {
  const { canWithin } = usePermissions();
  const [search, setSearch] = useUrlState("search");
  const [only, setOnly] = useUrlState("only");
  const [editing, setEditing] = useState<{ key: string; title: string }>();
  const edited = columns.find(({ title }) => title === editing?.title);
  const editable = columns
    .filter(({ namespace }) => canWithin("publish", resourceIn(namespace, "configs")))
    .map(({ title }) => title);
  const rows = matrixOf(columns);
  const differing = rows.filter(({ cells }) => cells.some(({ differs }) => differs));
  const shown = (only ? differing : rows).filter(({ cells }) =>
    cells.some(({ property }) => property && matches(property, search)),
  );

  const tableColumns: Column<Row>[] = [
    {
      name: "Key",
      cell: ({ key }) => (
        <span className="muster-mono application-key" title={key}>
          {key}
        </span>
      ),
    },
    ...columns.map(({ namespace, title }, index) => ({
      name: title,
      cell: ({ key, cells }: Row) => {
        const { property, differs } = cells[index] ?? {};
        const value = <PropertyValue property={property} />;
        return (
          <div className="application-cell">
            <div>{differs ? <mark>{value}</mark> : value}</div>
            {property && (
              <small>
                <SourceLink namespace={namespace} item={property.item} line={property.line} />
              </small>
            )}
            {editable.includes(title) && (
              <Button
                variant="plain"
                size="sm"
                icon={<PencilAltIcon />}
                aria-label={`Edit ${key} for ${title}`}
                onClick={() => setEditing({ key, title })}
              />
            )}
          </div>
        );
      },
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
        {editable.length > 0 && (
          <AddProperty columns={editable} onAdd={(key, title) => setEditing({ key, title })} />
        )}
      </div>
      <div className="application-scroll">
        <div style={{ minWidth: `${tableColumns.length * COLUMN_REM_MIN}rem` }}>
          <VirtualTable
            label="Properties"
            rows={shown}
            columns={tableColumns}
            keyOf={({ key }) => key}
          />
        </div>
      </div>
      <p className="muster-subtle" role="status">
        Showing {shown.length} of {formatCount(rows.length, "key")}.{" "}
        {columns.length > 1 &&
          `${formatCount(differing.length, "key differs", "keys differ")} from ${baseline}.`}
      </p>
      {editing && edited && (
        <PropertyDialog
          latest={edited}
          profile={edited.profile}
          name={editing.key}
          onClose={() => setEditing(undefined)}
        />
      )}
    </>
  );
}
