import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { LAG_MAX, type ClusterStatus, type NodeFigures } from "../api/cluster";
import { bytes, counted, whole } from "../ui/numbers";
import { duration, useNow } from "../ui/time";

type Member = ClusterStatus["members"][number];

/**
 * A line for each member: what this node knows of it, and what it says itself. On narrow screens
 * each child of a cell gets a line and the whole width, hence the spans.
 */
export function Members({ status }: { status: ClusterStatus }) {
  return (
    <Table aria-label="Members" variant="compact" gridBreakPoint="grid-lg">
      <Thead>
        <Tr>
          <Th>Name</Th>
          <Th>Role</Th>
          <Th>Lag</Th>
          <Th>Applied</Th>
          <Th>Log</Th>
          <Th>Snapshot</Th>
          <Th>Free disk</Th>
          <Th>Version</Th>
          <Th>Uptime</Th>
        </Tr>
      </Thead>
      <Tbody>
        {status.members.map((member) => {
          const own = status.all?.nodes.find(({ name }) => name === member.name);
          return (
            <Tr key={member.name}>
              <Td dataLabel="Name">
                <span>
                  {member.name}{" "}
                  {member.name === status.node && <span className="muster-subtle">this node</span>}
                </span>
              </Td>
              <Td dataLabel="Role">
                <span>
                  <Role member={member} own={own} />
                </span>
              </Td>
              {own ? (
                <Own node={own} />
              ) : (
                <Td dataLabel="Lag" colSpan={7} className="muster-subtle">
                  {status.all === undefined ? "…" : "no response"}
                </Td>
              )}
            </Tr>
          );
        })}
      </Tbody>
    </Table>
  );
}

function Role({ member, own }: { member: Member; own: NodeFigures | undefined }) {
  if (!member.reachable) return <Label color="red">unreachable</Label>;
  return (
    <>
      {member.leader ? <Label color="blue">leader</Label> : <Label>follower</Label>}{" "}
      {own?.ready === false && <Label color="orange">not ready</Label>}
    </>
  );
}

function Own({ node }: { node: NodeFigures }) {
  const nowMillis = useNow();
  const { diskBytes, diskFreeBytes, startedMillis } = node;
  return (
    <>
      <Td dataLabel="Lag">
        <span>
          <Lag lag={node.lag} />
        </span>
      </Td>
      <Td dataLabel="Applied">{whole(node.appliedPosition)}</Td>
      <Td dataLabel="Log">{bytes(node.logBytes)}</Td>
      <Td dataLabel="Snapshot">
        {node.snapshotBytes === 0 ? "none yet" : bytes(node.snapshotBytes)}
      </Td>
      <Td dataLabel="Free disk">
        {diskBytes === undefined || diskFreeBytes === undefined
          ? "unknown"
          : `${bytes(diskFreeBytes)} of ${bytes(diskBytes)}`}
      </Td>
      <Td dataLabel="Version">{node.version}</Td>
      <Td dataLabel="Uptime">
        <span title={new Date(startedMillis).toLocaleString()}>
          {duration(nowMillis - startedMillis)}
        </span>
      </Td>
    </>
  );
}

function Lag({ lag }: { lag: number | undefined }) {
  if (lag === undefined) return <span className="muster-subtle">unknown</span>;
  if (lag === 0) return "in sync";
  const told = counted(lag, "entry", "entries");
  return lag > LAG_MAX ? <Label color="orange">{told}</Label> : told;
}
