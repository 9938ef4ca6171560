import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { Schemas } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { whole } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { When } from "../ui/time";
import { useThing } from "./api";
import { Nothing } from "./Section";
import { ThingScreen, type PageOf } from "./ThingScreen";

/** Shows which members have entered a double barrier and which are waiting. */
export function DoubleBarrierPage(of: PageOf) {
  const barrier = useThing<Schemas["DoubleBarrierDetail"]>(
    of.namespace,
    "double-barriers",
    of.name,
  );
  return (
    <ThingScreen
      of={of}
      kind="double-barriers"
      labels={
        barrier.data && (
          <Label color={barrier.data.open ? "blue" : "grey"}>
            {barrier.data.open
              ? "open"
              : `${whole(barrier.data.members.length)} of ${whole(barrier.data.needed)} arrived`}
          </Label>
        )
      }
    >
      <Loaded query={barrier}>
        {({ members }) =>
          members.length === 0 ? (
            <Nothing>No members.</Nothing>
          ) : (
            <Table aria-label="Members" variant="compact">
              <Thead>
                <Tr>
                  <Th width={40}>Session</Th>
                  <Th>State</Th>
                  <Th>Arrived</Th>
                </Tr>
              </Thead>
              <Tbody>
                {members.map(({ session, inside, enteredMillis }) => (
                  <Tr key={session}>
                    <Td dataLabel="Session">
                      <SessionLink id={session} />
                    </Td>
                    <Td dataLabel="State">
                      <Label isCompact color={inside ? "blue" : "orange"}>
                        {inside ? "entered" : "waiting"}
                      </Label>
                    </Td>
                    <Td dataLabel="Arrived">
                      <When at={enteredMillis} />
                    </Td>
                  </Tr>
                ))}
              </Tbody>
            </Table>
          )
        }
      </Loaded>
    </ThingScreen>
  );
}
