import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { Schemas } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RelativeTime } from "../ui/time";
import { useAdminActions } from "./api";
import { formatFacts } from "./facts";
import { LoadOlder } from "./LoadOlder";
import { Subject } from "./Subject";

type AuditEvent = Schemas["AuditEvent"];

/** Lists forced releases and access changes, with their author, reason and source address. */
export function AdminActions() {
  const query = useAdminActions();
  return (
    <Loaded query={query}>
      {({ pages }) => {
        const events = pages.flatMap((page) => page.records);
        return events.length === 0 ? (
          <EmptyHelp title="No admin actions">
            Forced releases and changes to tokens, users, roles and cluster settings appear here.
          </EmptyHelp>
        ) : (
          <>
            <EventTable events={events} />
            <LoadOlder query={query} />
          </>
        );
      }}
    </Loaded>
  );
}

function EventTable({ events }: { events: readonly AuditEvent[] }) {
  return (
    <Table aria-label="Admin actions" variant="compact">
      <Thead>
        <Tr>
          <Th>Time</Th>
          <Th>Event</Th>
          <Th>Author</Th>
          <Th>Reason</Th>
          <Th>Source</Th>
        </Tr>
      </Thead>
      <Tbody>
        {events.map((event) => (
          <Tr key={event.id}>
            <Td dataLabel="Time" modifier="nowrap">
              <RelativeTime at={event.atMillis} />
            </Td>
            <Td dataLabel="Event" modifier="breakWord">
              <div>
                <EventDescription event={event} />
              </div>
            </Td>
            <Td dataLabel="Author">{event.author}</Td>
            <Td dataLabel="Reason" className="muster-message" modifier="breakWord">
              {event.message}
            </Td>
            <Td dataLabel="Source">{event.from}</Td>
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}

const ACTIONS: Readonly<Record<string, string>> = { "force-release": "force-released" };

/** Describes an event. Its subject is an API path such as `namespaces/shop/locks/orders`. */
function EventDescription({ event }: { event: AuditEvent }) {
  const action = ACTIONS[event.action.split(".").at(-1) ?? ""] ?? event.action;
  const facts = formatFacts(event.facts);
  return (
    <>
      <Subject subject={event.subject} /> {action}
      {facts !== "" && <span className="muster-subtle"> ({facts})</span>}
    </>
  );
}
