import { Label } from "@patternfly/react-core";
import { ExpandableRowContent, Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { formatCount, formatNumber } from "../ui/numbers";
import { protocolName } from "../ui/Software";
import { formatDuration } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import type { Client } from "./api";
import { WatchTable } from "./WatchTable";
import { processName } from "../ui/processName";

function keyOf(client: Client): string {
  return client.client ?? `${client.address} ${client.agent} ${client.protocol}`;
}

export function ClientTable({ clients }: { clients: readonly Client[] }) {
  const [open, setOpen] = useUrlState("open");
  return (
    <Table aria-label="Clients" variant="compact" gridBreakPoint="">
      <Thead>
        <Tr>
          <Th screenReaderText="Details" />
          <Th>Client</Th>
          <Th className="muster-wide">Address</Th>
          <Th>Protocol</Th>
          <Th className="muster-wide">Library</Th>
          <Th className="muster-wide">Node</Th>
          <Th className="muster-wide">Connection</Th>
          <Th>Watches</Th>
          <Th>Status</Th>
        </Tr>
      </Thead>
      {clients.map((client, index) => {
        const key = keyOf(client);
        const isOpen = open === key;
        return (
          <Tbody key={key} isExpanded={isOpen}>
            <Tr isContentExpanded={isOpen}>
              {client.follows === 0 ? (
                <Td />
              ) : (
                <Td
                  expand={{
                    rowIndex: index,
                    isExpanded: isOpen,
                    onToggle: () => setOpen(isOpen ? "" : key),
                    expandId: "client",
                  }}
                />
              )}
              <Td modifier="breakWord">
                {processName(client) ?? <span className="muster-subtle">unnamed</span>}
                {client.client === undefined && (
                  <span className="clients-narrow"> {client.address}</span>
                )}
              </Td>
              <Td className="muster-wide">{client.address}</Td>
              <Td>{protocolName(client.protocol)}</Td>
              <Td className="muster-wide" modifier="breakWord">
                <span title={client.agent}>{client.library ?? client.agent}</span>
              </Td>
              <Td className="muster-wide">{client.node}</Td>
              <Td className="muster-wide">
                <Connection client={client} />
              </Td>
              <Td>{client.follows > 0 && formatNumber(client.follows)}</Td>
              <Td>
                {client.rejected.length > 0 ? (
                  <Label isCompact color="red" title={client.rejected.join(", ")}>
                    rejected
                  </Label>
                ) : client.behind > 0 ? (
                  <Label isCompact color="orange">
                    {formatNumber(client.behind)} outdated
                  </Label>
                ) : (
                  client.follows > 0 && (
                    <Label isCompact color="green" variant="outline">
                      delivered
                    </Label>
                  )
                )}
              </Td>
            </Tr>
            {isOpen && (
              <Tr isExpanded>
                <Td colSpan={9} noPadding>
                  <ExpandableRowContent>
                    <WatchTable watches={client.some} rejected={client.rejected} />
                    {client.follows > client.some.length && (
                      <p className="muster-subtle">
                        And {formatCount(client.follows - client.some.length, "more", "more")}.
                      </p>
                    )}
                  </ExpandableRowContent>
                </Td>
              </Tr>
            )}
          </Tbody>
        );
      })}
    </Table>
  );
}

function Connection({ client }: { client: Client }) {
  const idle = formatDuration(client.heardSecondsAgo * 1000);
  if (client.kind === "read") return <span className="muster-subtle">last read {idle} ago</span>;
  const transport = client.kind === "stream" ? "stream" : "long poll";
  return client.connected ? (
    transport
  ) : (
    <span className="muster-subtle">
      {transport}, last seen {idle} ago
    </span>
  );
}
