import { Button } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { UseQueryResult } from "@tanstack/react-query";
import { useState } from "react";
import { useCan } from "../api/permissions";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RelativeTime } from "../ui/time";
import { endMaintenance, type Host } from "./api";
import { BeginMaintenance } from "./BeginMaintenance";
import { useAction } from "./useAction";

/** Lists the hosts in maintenance. Maintenance applies to all namespaces. */
export function Hosts({ hosts }: { hosts: UseQueryResult<readonly Host[]> }) {
  const [isStarting, setStarting] = useState(false);
  const ending = useAction(async (address: string) => {
    const { instances } = await endMaintenance(address);
    return `Maintenance ended on ${address} (${formatCount(instances, "instance")})`;
  });
  const canManage = useCan("admin", "/hosts");
  const startButton = canManage && (
    <Button variant="secondary" onClick={() => setStarting(true)}>
      Start maintenance
    </Button>
  );
  return (
    <>
      <Loaded query={hosts}>
        {(rows) =>
          rows.length === 0 ? (
            <EmptyHelp
              title="No hosts in maintenance"
              curl={`curl -X PUT $api/hosts/10.0.0.1/maintenance -H 'Content-Type: application/json' -d '{"reason": "new disk, until 14:00"}'`}
            >
              <p>
                Maintenance stops traffic to every instance at an address, in all services and
                namespaces, including instances that register later. They stay registered.
              </p>
              <p>{startButton}</p>
            </EmptyHelp>
          ) : (
            <>
              <div className="muster-bar services-filters">
                <span className="muster-subtle">
                  Instances at these addresses receive no traffic in any namespace.
                </span>
                <span className="muster-spacer" />
                {startButton}
              </div>
              <Table aria-label="Hosts in maintenance" variant="compact">
                <Thead>
                  <Tr>
                    <Th>Address</Th>
                    <Th>Reason</Th>
                    <Th>Since</Th>
                    <Th screenReaderText="Actions" />
                  </Tr>
                </Thead>
                <Tbody>
                  {rows.map((host) => (
                    <Tr key={host.address}>
                      <Td dataLabel="Address">
                        <span className="muster-mono">{host.address}</span>
                      </Td>
                      <Td dataLabel="Reason">{host.reason}</Td>
                      <Td dataLabel="Since">
                        <RelativeTime at={host.since} />
                      </Td>
                      <Td modifier="fitContent" hasAction>
                        {canManage && (
                          <Button
                            variant="secondary"
                            size="sm"
                            aria-label={`End maintenance of ${host.address}`}
                            isLoading={ending.isPending && ending.variables === host.address}
                            isDisabled={ending.isPending}
                            onClick={() => ending.mutate(host.address)}
                          >
                            End maintenance
                          </Button>
                        )}
                      </Td>
                    </Tr>
                  ))}
                </Tbody>
              </Table>
            </>
          )
        }
      </Loaded>
      {isStarting && <BeginMaintenance onClose={() => setStarting(false)} />}
    </>
  );
}
