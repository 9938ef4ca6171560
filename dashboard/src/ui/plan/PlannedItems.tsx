import { Button, Label, SearchInput } from "@patternfly/react-core";
import { useState, type ReactNode } from "react";
import { Link } from "react-router";
import type { Schemas } from "../../api/http";
import { itemAddress } from "../addresses";
import { formatCount, formatNumber } from "../numbers";
import { VirtualTable, type Column } from "../VirtualTable";
import { UnifiedDiff } from "./UnifiedDiff";
import { ValueChanges } from "./ValueChanges";

/** The planned change to one item. */
export interface PlannedItem {
  readonly name: string;
  /** `create`, `replace` or `delete`. */
  readonly action: string;
  readonly isBlocked: boolean;
  /** Absent if the content is no longer known, as in a closed change request. */
  readonly content?: { readonly unified?: string; readonly secret?: boolean };
  readonly metadata?: readonly Schemas["MetadataDiff"][];
  /** Shown above the diff. */
  readonly notes?: ReactNode;
}

/** More items than this are listed, with the diff of one at a time. */
const EXPANDED_MAX = 5;

const COLORS: Readonly<Record<string, "green" | "blue" | "red">> = {
  create: "green",
  replace: "blue",
  delete: "red",
};

interface Props {
  readonly namespace: string;
  readonly items: readonly PlannedItem[];
}

export function PlannedItems({ namespace, items }: Props) {
  return items.length > EXPANDED_MAX ? (
    <ItemBrowser namespace={namespace} items={items} />
  ) : (
    items.map((item) => <ItemChange key={item.name} namespace={namespace} item={item} />)
  );
}

/** A filterable list of items, blocked ones first, beside the change of the selected one. */
function ItemBrowser({ namespace, items }: Props) {
  const [filter, setFilter] = useState("");
  const [selected, setSelected] = useState<string>();
  const rows = items
    .filter(({ name }) => name.toLowerCase().includes(filter.toLowerCase()))
    .sort((one, other) => Number(other.isBlocked) - Number(one.isBlocked));
  const shown = rows.find(({ name }) => name === selected) ?? rows[0];
  const columns: Column<PlannedItem>[] = [
    {
      name: filter
        ? `${formatNumber(rows.length)} of ${formatCount(items.length, "item")}`
        : formatCount(items.length, "item"),
      width: "minmax(8rem, 1fr)",
      cell: ({ name }) => (
        <Button
          variant="link"
          isInline
          aria-pressed={name === shown?.name}
          title={name}
          onClick={() => setSelected(name)}
        >
          {name}
        </Button>
      ),
    },
    { name: "Action", width: "6.5rem", cell: (item) => <Action item={item} /> },
  ];
  return (
    <div className="plan-browser">
      <div className="plan-item">
        <SearchInput
          aria-label="Filter items"
          placeholder="Filter items"
          value={filter}
          onChange={(_, value) => setFilter(value)}
          onClear={() => setFilter("")}
        />
        <VirtualTable
          label="Planned changes"
          rows={rows}
          columns={columns}
          keyOf={({ name }) => name}
        />
      </div>
      {shown && <ItemChange namespace={namespace} item={shown} />}
    </div>
  );
}

function Action({ item: { action, isBlocked } }: { item: PlannedItem }) {
  return isBlocked ? (
    <Label isCompact status="danger">
      {action}
      <span className="pf-v6-screen-reader">, blocked</span>
    </Label>
  ) : (
    <Label isCompact color={COLORS[action] ?? "grey"}>
      {action}
    </Label>
  );
}

function ItemChange({ namespace, item }: { namespace: string; item: PlannedItem }) {
  const { name, content, metadata = [], notes } = item;
  return (
    <div className="plan-item">
      <h2>
        <Link to={itemAddress(namespace, name)}>{name}</Link> <Action item={item} />
      </h2>
      {notes}
      <ValueChanges
        label={`Metadata changes of ${name}`}
        heading="Metadata"
        changes={metadata.map((each) => ({ key: each.field, ...each }))}
      />
      {content?.secret ? (
        <p className="muster-subtle">The content is hidden because the item is secret.</p>
      ) : (
        content && <UnifiedDiff itemName={name} text={content.unified} />
      )}
    </div>
  );
}
