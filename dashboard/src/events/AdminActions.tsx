import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { Teach } from "../ui/Teach";
import { When } from "../ui/time";
import { useActs } from "./api";
import { lineOf } from "./facts";
import { More } from "./More";

type Act = Schemas["AuditEvent"];

/** Lists forced releases and access changes, with their author, reason and source address. */
export function AdminActions() {
  const found = useActs();
  return (
    <Loaded query={found}>
      {({ pages }) => {
        const acts = pages.flatMap((page) => page.records);
        return acts.length === 0 ? (
          <Teach title="No admin actions">
            Forced releases and changes to tokens, users, roles and cluster settings appear here.
          </Teach>
        ) : (
          <>
            <Acts acts={acts} />
            <More query={found} />
          </>
        );
      }}
    </Loaded>
  );
}

function Acts({ acts }: { acts: readonly Act[] }) {
  return (
    <Table aria-label="Admin actions" variant="compact">
      <Thead>
        <Tr>
          <Th>Time</Th>
          <Th>Event</Th>
          <Th>User</Th>
          <Th>Reason</Th>
          <Th>Source</Th>
        </Tr>
      </Thead>
      <Tbody>
        {acts.map((act) => (
          <Tr key={act.id}>
            <Td dataLabel="Time" modifier="nowrap">
              <When at={act.atMillis} />
            </Td>
            <Td dataLabel="Event" modifier="breakWord">
              <div>
                <What act={act} />
              </div>
            </Td>
            <Td dataLabel="User">{act.author}</Td>
            <Td dataLabel="Reason" className="muster-message" modifier="breakWord">
              {act.message}
            </Td>
            <Td dataLabel="Source">{act.from}</Td>
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}

const ACTIONS: Readonly<Record<string, string>> = { "force-release": "force-released" };

/** Describes an event. Its subject is an API path such as `namespaces/shop/locks/orders`. */
function What({ act }: { act: Act }) {
  const [, namespace, kind, name] = act.subject.split("/").map(decodeURIComponent);
  const done = ACTIONS[act.action.split(".").at(-1) ?? ""] ?? act.action;
  const facts = lineOf(act.facts);
  return (
    <>
      {namespace === undefined || kind === undefined || name === undefined ? (
        act.subject
      ) : (
        <Link
          to={`/ns/${encodeURIComponent(namespace)}/coordination/${kind}/${encodeURIComponent(name)}`}
        >
          {namespace}/{name}
        </Link>
      )}{" "}
      {done}
      {facts !== "" && <span className="muster-subtle"> ({facts})</span>}
    </>
  );
}
