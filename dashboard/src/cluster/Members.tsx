import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState, type ComponentType } from "react";
import { type ClusterStatus, type NodeStatus } from "../api/cluster";
import { useCan } from "../api/permissions";
import { Allowed } from "../ui/Allowed";
import { formatBytes, formatCount, formatNumber } from "../ui/numbers";
import { formatDuration, useNow } from "../ui/time";
import {
  AddMember,
  PromoteMember,
  RemoveMember,
  TransferLeadership,
  type MemberDialogProps,
} from "./MemberDialogs";
import { useHasProblem } from "../api/problems";

type Dialog = ComponentType<MemberDialogProps>;
type Member = ClusterStatus["members"][number];

/**
 * Lists the members, combining the serving node's view with each member's own status. Cell contents
 * are wrapped in spans because narrow screens put each child of a cell on its own line.
 */
export function Members({ status }: { status: ClusterStatus }) {
  const canChange = useCan("admin", "/cluster") && status.members.length > 1;
  const [open, setOpen] = useState<{ Dialog: Dialog; name: string }>();
  const action = (text: string, Dialog: Dialog, { name }: Member) => (
    <Button
      variant="link"
      isInline
      isDanger={Dialog === RemoveMember}
      aria-label={`${text} ${name}`}
      onClick={() => setOpen({ Dialog, name })}
    >
      {text}
    </Button>
  );
  return (
    <>
      <Table aria-label="Members" variant="compact" gridBreakPoint="grid-lg">
        <Thead noWrap>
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
            {canChange && <Th screenReaderText="Actions" />}
          </Tr>
        </Thead>
        <Tbody>
          {status.members.map((member) => {
            const nodeStatus = status.all?.nodes.find(({ name }) => name === member.name);
            return (
              <Tr key={member.name}>
                <Td dataLabel="Name">
                  <span>
                    {member.name}{" "}
                    {member.name === status.node && (
                      <span className="muster-subtle">this node</span>
                    )}
                    <small className="cluster-address muster-subtle">{member.address}</small>
                  </span>
                </Td>
                <Td dataLabel="Role">
                  <span>
                    <Role member={member} nodeStatus={nodeStatus} />
                  </span>
                </Td>
                {nodeStatus ? (
                  <NodeCells node={nodeStatus} />
                ) : (
                  <Td dataLabel="Lag" colSpan={7} className="muster-subtle">
                    {status.all === undefined ? "…" : "no response"}
                  </Td>
                )}
                {canChange && (
                  <Td dataLabel="Actions">
                    <span className="muster-actions">
                      {member.role === "learner" && action("Make voter", PromoteMember, member)}
                      {member.role === "voter" &&
                        member.reachable &&
                        !member.leader &&
                        action("Make leader", TransferLeadership, member)}
                      {action("Remove", RemoveMember, member)}
                    </span>
                  </Td>
                )}
              </Tr>
            );
          })}
        </Tbody>
      </Table>
      <Allowed verb="admin" on="/">
        <div>
          <Button variant="secondary" onClick={() => setOpen({ Dialog: AddMember, name: "" })}>
            Add member
          </Button>
        </div>
      </Allowed>
      {open && <open.Dialog status={status} name={open.name} onClose={() => setOpen(undefined)} />}
    </>
  );
}

function Role({ member, nodeStatus }: { member: Member; nodeStatus: NodeStatus | undefined }) {
  const isVoter = member.role === "voter";
  if (!member.reachable)
    return <Label color="red">unreachable{!isVoter && ` ${member.role}`}</Label>;
  return (
    <>
      {member.leader ? (
        <Label color="blue">leader</Label>
      ) : (
        <Label>{isVoter ? "follower" : member.role}</Label>
      )}{" "}
      {nodeStatus?.ready === false && <Label color="orange">not ready</Label>}
    </>
  );
}

function NodeCells({ node }: { node: NodeStatus }) {
  const nowMillis = useNow();
  const { diskBytes, diskFreeBytes, startedMillis } = node;
  return (
    <>
      <Td dataLabel="Lag">
        <span>
          <Lag node={node} />
        </span>
      </Td>
      <Td dataLabel="Applied">{formatNumber(node.appliedPosition)}</Td>
      <Td dataLabel="Log">{formatBytes(node.logBytes)}</Td>
      <Td dataLabel="Snapshot">
        {node.snapshotBytes === 0 ? "none yet" : formatBytes(node.snapshotBytes)}
      </Td>
      <Td dataLabel="Free disk">
        {diskBytes === undefined || diskFreeBytes === undefined
          ? "unknown"
          : `${formatBytes(diskFreeBytes)} of ${formatBytes(diskBytes)}`}
      </Td>
      <Td dataLabel="Version">{node.version}</Td>
      <Td dataLabel="Uptime">
        <span title={new Date(startedMillis).toLocaleString()}>
          {formatDuration(nowMillis - startedMillis)}
        </span>
      </Td>
    </>
  );
}

function Lag({ node: { name, lag } }: { node: NodeStatus }) {
  const isLagging = useHasProblem("member-lagging", name);
  if (lag === undefined) return <span className="muster-subtle">unknown</span>;
  if (lag === 0) return "in sync";
  const text = formatCount(lag, "entry", "entries");
  return isLagging ? <Label color="orange">{text}</Label> : text;
}
