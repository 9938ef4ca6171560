import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { formatCount } from "../../ui/numbers";
import type { ChangedKey } from "./api";

const SHOWN_MAX = 100;
const COLORS = { added: "green", removed: "red", changed: "blue" } as const;

/** A table of changed properties. Renders nothing for formats without properties. */
export function ChangedKeys({ keys }: { keys: readonly ChangedKey[] | undefined }) {
  if (keys === undefined) return null;
  if (keys.length === 0) return <p className="muster-subtle">No property changes.</p>;
  return (
    <div className="item-keys">
      <Table aria-label="Changed properties" variant="compact" gridBreakPoint="">
        <Thead>
          <Tr>
            <Th>{formatCount(keys.length, "property", "properties")}</Th>
            <Th>Before</Th>
            <Th>After</Th>
          </Tr>
        </Thead>
        <Tbody>
          {keys.slice(0, SHOWN_MAX).map(({ key, change, before, after }, index) => (
            <Tr key={index}>
              <Td dataLabel="Property">
                <code>{key}</code>{" "}
                <Label isCompact color={COLORS[change as keyof typeof COLORS]}>
                  {change}
                </Label>
              </Td>
              <Td dataLabel="Before">{before && <code>{before.value}</code>}</Td>
              <Td dataLabel="After">{after && <code>{after.value}</code>}</Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      {keys.length > SHOWN_MAX && (
        <p className="muster-subtle">and {formatCount(keys.length - SHOWN_MAX, "more", "more")}</p>
      )}
    </div>
  );
}
