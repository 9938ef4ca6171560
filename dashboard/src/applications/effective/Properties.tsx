import { Button, Label } from "@patternfly/react-core";
import { useMemo } from "react";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import type { Configuration, Property } from "./api";
import type { ComparisonRow } from "./compare";
import { SourceLink } from "./SourceLink";
import { MASK } from "./SecretValue";
import { Value } from "./Value";

function KeyButton({ name, onKey }: { name: string; onKey: (key: string) => void }) {
  return (
    <Button
      variant="link"
      isInline
      title={name}
      className="muster-mono"
      onClick={() => onKey(name)}
    >
      {name}
    </Button>
  );
}

/** Lists a configuration's properties, each with its source and the values that it overrides. */
export function Properties({
  configuration,
  properties,
  onKey,
}: {
  configuration: Configuration;
  properties: readonly Property[];
  onKey: (key: string) => void;
}) {
  const { namespace, unresolved } = configuration;
  const columns = useMemo<Column<Property>[]>(() => {
    const missing = new Set(unresolved.map(({ key }) => key));
    return [
      {
        name: "Key",
        width: "minmax(8rem, 1.2fr)",
        cell: ({ key }) => <KeyButton name={key} onKey={onKey} />,
      },
      {
        name: "Value",
        width: "minmax(8rem, 1.6fr)",
        cell: (property) => (
          <>
            {missing.has(property.key) && (
              <Label isCompact status="warning">
                unresolved
              </Label>
            )}{" "}
            <Value name={property.key} property={property} />
          </>
        ),
      },
      {
        name: "Source",
        width: "minmax(8rem, 1.2fr)",
        wideOnly: true,
        cell: ({ item, line }) => <SourceLink namespace={namespace} item={item} line={line} />,
      },
      {
        name: "Overrides",
        width: "minmax(8rem, 1.2fr)",
        wideOnly: true,
        cell: ({ overrides }) => <Overridden overrides={overrides} />,
      },
    ];
  }, [namespace, unresolved, onKey]);
  return (
    <VirtualTable label="Properties" rows={properties} columns={columns} keyOf={({ key }) => key} />
  );
}

function Overridden({ overrides }: { overrides: Property["overrides"] }) {
  const masked = overrides.map((each) => (each.secret ? { ...each, value: MASK } : each));
  const [nearest] = masked;
  if (nearest === undefined) return null;
  const all = masked.map(({ item, line, value }) => `${value}  (${item}:${line})`).join("\n");
  return (
    <span title={all}>
      <s className="muster-mono">{nearest.value}</s>{" "}
      <span className="muster-subtle">
        {nearest.item}
        {overrides.length > 1 && ` and ${overrides.length - 1} more`}
      </span>
    </span>
  );
}

const STATUS = { same: "", differs: "differs", left: "left only", right: "right only" } as const;

/** Two configurations side by side. */
export function Differences({
  rows,
  names,
  onKey,
}: {
  rows: readonly ComparisonRow[];
  names: readonly [string, string];
  onKey: (key: string) => void;
}) {
  const [left, right] = names;
  const columns = useMemo<Column<ComparisonRow>[]>(
    () => [
      {
        name: "Key",
        width: "minmax(7rem, 1fr)",
        cell: ({ key }) => <KeyButton name={key} onKey={onKey} />,
      },
      {
        name: "Status",
        width: "6.5rem",
        wideOnly: true,
        cell: ({ kind }) =>
          kind !== "same" && (
            <Label isCompact color={kind === "differs" ? "orange" : "blue"}>
              {STATUS[kind]}
            </Label>
          ),
      },
      { name: left, width: "minmax(6rem, 1fr)", cell: (row) => <Side row={row} side="left" /> },
      { name: right, width: "minmax(6rem, 1fr)", cell: (row) => <Side row={row} side="right" /> },
    ],
    [left, right, onKey],
  );
  return <VirtualTable label="Comparison" rows={rows} columns={columns} keyOf={({ key }) => key} />;
}

function Side({ row, side }: { row: ComparisonRow; side: "left" | "right" }) {
  const property = row[side];
  if (property === undefined) return <span className="muster-subtle">–</span>;
  return (
    <span className={row.kind === "same" ? "muster-subtle" : "effective-differs"}>
      <Value
        name={`${row.key} (${side})`}
        property={property}
        other={side === "left" ? row.right : row.left}
      />
    </span>
  );
}
