import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { get } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import { usePrimitive } from "./api";
import { Json } from "./Json";
import { Note } from "./Section";
import { PrimitiveScreen } from "./PrimitiveScreen";
import type { PrimitiveId } from "./kinds";

const LISTED_MAX = 200;

/** Lists a group's members and their data. */
export function GroupPage(primitive: PrimitiveId) {
  const path = { namespace: primitive.namespace, group: primitive.name };
  const group = usePrimitive(primitive, "groups", (signal) =>
    get("namespaces/{namespace}/groups/{group}", { path, query: { limit: LISTED_MAX }, signal }),
  );
  return (
    <PrimitiveScreen
      primitive={primitive}
      kind="groups"
      labels={group.data && <Label>{formatCount(group.data.total, "member")}</Label>}
    >
      <Loaded query={group}>
        {({ members, total }) =>
          members.length === 0 ? (
            <Note>No members.</Note>
          ) : (
            <>
              <Table aria-label="Members" variant="compact">
                <Thead>
                  <Tr>
                    <Th width={20}>Member</Th>
                    <Th width={20}>Session</Th>
                    <Th width={15}>Joined</Th>
                    <Th>Data</Th>
                  </Tr>
                </Thead>
                <Tbody>
                  {members.map(({ id, session, joinedMillis, data }) => (
                    <Tr key={id}>
                      <Td dataLabel="Member">{id}</Td>
                      <Td dataLabel="Session">
                        <SessionLink id={session} />
                      </Td>
                      <Td dataLabel="Joined">
                        <RelativeTime at={joinedMillis} />
                      </Td>
                      <Td dataLabel="Data">
                        {data == null ? (
                          <span className="muster-subtle">–</span>
                        ) : (
                          <Json value={data} />
                        )}
                      </Td>
                    </Tr>
                  ))}
                </Tbody>
              </Table>
              {members.length < total && (
                <Note>Showing the first {formatNumber(members.length)}.</Note>
              )}
            </>
          )
        }
      </Loaded>
    </PrimitiveScreen>
  );
}
