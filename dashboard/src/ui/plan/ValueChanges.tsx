import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { ComparedValue } from "../ComparedValue";

/** The change of a property or a metadata field. A side is absent if the value is not set there. */
interface ValueChange {
  readonly key: string;
  readonly before?: string | undefined;
  readonly after?: string | undefined;
}

/** A table of values before and after a change. Renders nothing if there are none. */
export function ValueChanges({
  label,
  heading,
  changes,
}: {
  label: string;
  /** The name of the first column. */
  heading: string;
  changes: readonly ValueChange[];
}) {
  if (changes.length === 0) return null;
  return (
    <Table aria-label={label} className="plan-values" variant="compact" gridBreakPoint="">
      <Thead>
        <Tr>
          <Th>{heading}</Th>
          <Th>Before</Th>
          <Th>After</Th>
        </Tr>
      </Thead>
      <Tbody>
        {changes.map(({ key, before, after }) => (
          <Tr key={key}>
            <Td className="muster-mono">{key}</Td>
            <Side value={before} other={after} />
            <Side value={after} other={before} />
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}

function Side({ value, other }: { value: string | undefined; other: string | undefined }) {
  return (
    <Td>
      {value ? (
        <ComparedValue value={value} other={other} />
      ) : (
        <i className="muster-subtle">{value === "" ? "empty" : "not set"}</i>
      )}
    </Td>
  );
}
