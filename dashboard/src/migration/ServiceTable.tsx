import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { Link } from "react-router";
import { serviceAddress } from "../ui/addresses";
import { formatCount, formatNumber } from "../ui/numbers";
import { Software } from "../ui/Software";
import type { MigratingService, Migration } from "./api";
import { Consumers } from "./Consumers";

/** Each service's instances on both sides, and the consumers that read it from Muster. */
export function ServiceTable({ namespace, report }: { namespace: string; report: Migration }) {
  if (report.services.length === 0) return <p className="muster-subtle">No services found.</p>;
  return (
    <div>
      <Table aria-label="Services" variant="compact" gridBreakPoint="grid-md">
        <Thead>
          <Tr>
            <Th>Service</Th>
            <Th>Status</Th>
            <Th modifier="nowrap">On Muster</Th>
            <Th modifier="nowrap">Old registry only</Th>
            <Th modifier="nowrap">Consumers on Muster</Th>
          </Tr>
        </Thead>
        <Tbody>
          {report.services.map((service) => (
            <Tr key={service.name}>
              <Td dataLabel="Service" modifier="breakWord">
                <Link to={serviceAddress(namespace, service.name)}>{service.name}</Link>
              </Td>
              <Td dataLabel="Status">
                <div>
                  <Status service={service} />
                </div>
              </Td>
              <Td dataLabel="On Muster">
                <ul className="migration-list">
                  {service.providers.map(({ instances, ...software }, index) => (
                    <li key={index}>
                      {formatNumber(instances)} via <Software {...software} />
                    </li>
                  ))}
                  {service.onMuster === 0 && <li className="muster-subtle">0</li>}
                </ul>
              </Td>
              <Td dataLabel="Old registry only">
                <ul className="migration-list">
                  {Object.entries(service.bridges).map(([bridge, copies]) => (
                    <li key={bridge}>
                      {formatNumber(copies)} on {bridge}
                    </li>
                  ))}
                  {service.onlyRemote === 0 && <li className="muster-subtle">0</li>}
                </ul>
              </Td>
              <Td dataLabel="Consumers on Muster">
                <div>
                  <Consumers groups={service.consumers} total={service.consumersTotal} />
                  {report.registryConsumersTotal > 0 ? (
                    <span className="muster-subtle">
                      {formatCount(report.registryConsumersTotal, "consumer")} of all services
                    </span>
                  ) : (
                    service.consumersTotal === 0 && <span className="muster-subtle">none</span>
                  )}
                </div>
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      {report.next !== undefined && (
        <p className="muster-subtle">
          Showing the first {formatNumber(report.services.length)}. Search to narrow the list.
        </p>
      )}
    </div>
  );
}

function Status({ service: { onMuster, onlyRemote } }: { service: MigratingService }) {
  if (onlyRemote === 0)
    return (
      <Label isCompact color="green">
        moved
      </Label>
    );
  return onMuster === 0 ? (
    <Label isCompact>not moved</Label>
  ) : (
    <Label isCompact color="blue">
      {formatNumber(onMuster)} of {formatNumber(onMuster + onlyRemote)} moved
    </Label>
  );
}
