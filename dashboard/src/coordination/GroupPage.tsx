import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { Schemas } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { counted, whole } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { When } from "../ui/time";
import { useThing } from "./api";
import { Json } from "./Json";
import { Nothing } from "./Section";
import { ThingScreen, type PageOf } from "./ThingScreen";

const LISTED_MAX = 200;

/** Lists a group's members and their data. */
export function GroupPage(of: PageOf) {
  const group = useThing<Schemas["GroupDetail"]>(of.namespace, "groups", of.name, LISTED_MAX);
  return (
    <ThingScreen
      of={of}
      kind="groups"
      labels={group.data && <Label>{counted(group.data.total, "member")}</Label>}
    >
      <Loaded query={group}>
        {({ members, total }) =>
          members.length === 0 ? (
            <Nothing>No members.</Nothing>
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
                        <When at={joinedMillis} />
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
                <Nothing>Showing the first {whole(members.length)}.</Nothing>
              )}
            </>
          )
        }
      </Loaded>
    </ThingScreen>
  );
}
