import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { get } from "../api/http";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import { usePrimitive } from "./api";
import { Note } from "./Section";
import { PrimitiveScreen } from "./PrimitiveScreen";
import type { PrimitiveId } from "./kinds";

/** Shows which members have entered a double barrier and which are waiting. */
export function DoubleBarrierPage(primitive: PrimitiveId) {
  const path = { namespace: primitive.namespace, barrier: primitive.name };
  const barrier = usePrimitive(primitive, "double-barriers", (signal) =>
    get("namespaces/{namespace}/double-barriers/{barrier}", { path, signal }),
  );
  return (
    <PrimitiveScreen
      primitive={primitive}
      kind="double-barriers"
      labels={
        barrier.data && (
          <Label color={barrier.data.open ? "blue" : "grey"}>
            {barrier.data.open
              ? "open"
              : `${formatNumber(barrier.data.members.length)} of ${formatNumber(barrier.data.needed)} arrived`}
          </Label>
        )
      }
    >
      <Loaded query={barrier}>
        {({ members }) =>
          members.length === 0 ? (
            <Note>No members.</Note>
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
                      <RelativeTime at={enteredMillis} />
                    </Td>
                  </Tr>
                ))}
              </Tbody>
            </Table>
          )
        }
      </Loaded>
    </PrimitiveScreen>
  );
}
