import { Button, Checkbox, Switch } from "@patternfly/react-core";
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
import { PromoteDialog } from "./PromoteDialog";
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
  const { can, canWithin } = usePermissions();
  const [search, setSearch] = useUrlState("search");
  const [only, setOnly] = useUrlState("only");
  const [editing, setEditing] = useState<{ key: string; title: string }>();
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const [isPromoting, setPromoting] = useState(false);
  const edited = columns.find(({ title }) => title === editing?.title);
  const editable = columns
    .filter(({ namespace }) => canWithin("publish", resourceIn(namespace, "configs")))
    .map(({ title }) => title);
  const rows = matrixOf(columns);
  const differing = rows.filter(({ cells }) => cells.some(({ differs }) => differs));
  const shown = (only ? differing : rows).filter(({ cells }) =>
    cells.some(({ property }) => property && matches(property, search)),
  );
  const differingKeys = new Set(differing.map(({ key }) => key));
  // A key that no longer differs, for example because it was promoted, drops out of the selection.
  const picked = new Set(ticked.filter((key) => differingKeys.has(key)));
  const namespaces = [...new Set(columns.map(({ namespace }) => namespace))];
  const promotionTargets = namespaces.filter(
    (name) => namespaces.length > 1 && can("publish", resourceIn(name, "configs")),
  );
  const pickColumn: Column<Row> = {
    name: "Pick",
    width: "3.5rem",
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
        const { property, differs, other } = cells[index] ?? {};
        return (
          <div className="application-cell">
            <div className={differs ? "application-differs" : undefined}>
              <PropertyValue property={property} other={other} />
            </div>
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
      <div className="application-scroll">
        <div style={{ minWidth: `${tableColumns.length * COLUMN_REM_MIN}rem` }}>
          <VirtualTable
            label="Properties"
            rows={shown}
            columns={promotionTargets.length > 0 ? [pickColumn, ...tableColumns] : tableColumns}
            keyOf={({ key }) => key}
          />
        </div>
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
          latest={edited}
          profile={edited.profile}
          name={editing.key}
          onClose={() => setEditing(undefined)}
        />
      )}
    </>
  );
}
