import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { Schemas } from "../api/http";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import { Section } from "./Section";

/** Lists a primitive's forced releases from the audit log. */
export function ForcedReleases({ records }: { records: readonly Schemas["AuditEvent"][] }) {
  if (records.length === 0) return null;
  return (
    <Section title="Forced releases">
      <Table aria-label="Forced releases" variant="compact">
        <Thead>
          <Tr>
            <Th width={15}>Time</Th>
            <Th width={15}>User</Th>
            <Th>Reason</Th>
            <Th width={20}>Session</Th>
          </Tr>
        </Thead>
        <Tbody>
          {records.map(({ id, atMillis, author, message, from, facts }) => (
            <Tr key={id}>
              <Td dataLabel="Time">
                <RelativeTime at={atMillis} />
              </Td>
              <Td dataLabel="User" title={`from ${from}`}>
                {author || from}
              </Td>
              <Td dataLabel="Reason" className="muster-message" modifier="breakWord">
                {message || <span className="muster-subtle">–</span>}
              </Td>
              <Td dataLabel="Session">
                {facts.session !== undefined && <SessionLink id={facts.session} />}
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
    </Section>
  );
}
