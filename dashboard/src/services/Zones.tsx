import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { UseQueryResult } from "@tanstack/react-query";
import { useState } from "react";
import { call } from "../api/http";
import { useCan } from "../api/permissions";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RelativeTime } from "../ui/time";
import type { Zone } from "./api";
import { EndProtection } from "./Protected";

/** Lists the zones of the instances in all namespaces. */
export function Zones({ zones }: { zones: UseQueryResult<readonly Zone[]> }) {
  const [ending, setEnding] = useState<Zone>();
  const canManage = useCan("admin", "/zones");
  return (
    <Loaded query={zones}>
      {(rows) =>
        rows.length === 0 ? (
          <EmptyHelp
            title="No zones"
            curl={`curl -X PUT $ns/services/cart/instances/cart-1 -H 'Content-Type: application/json' -d '{"address": "10.0.0.1", "port": 8080, "zone": "eu-1a"}'`}
          >
            Register instances with a zone so that clients can prefer nearby ones. If a whole zone
            stops sending heartbeats, Muster assumes a network partition and keeps its instances.
          </EmptyHelp>
        ) : (
          <>
            <p className="muster-subtle services-lead">
              Zones span all namespaces. If a whole zone stops sending heartbeats, it becomes
              protected: discovery keeps returning its last healthy instances.
            </p>
            <Table aria-label="Zones" variant="compact">
              <Thead>
                <Tr>
                  <Th>Zone</Th>
                  <Th>Instances</Th>
                  <Th>Serving</Th>
                  <Th>Protection</Th>
                  <Th screenReaderText="Actions" />
                </Tr>
              </Thead>
              <Tbody>
                {rows.map((zone) => (
                  <Tr key={zone.zone}>
                    <Td dataLabel="Zone">{zone.zone}</Td>
                    <Td dataLabel="Instances">{formatNumber(zone.instances)}</Td>
                    <Td dataLabel="Serving">
                      {formatNumber(zone.serving)}
                      {zone.kept > 0 && (
                        <span className="muster-subtle">
                          {" "}
                          (and {formatNumber(zone.kept)} kept without heartbeats)
                        </span>
                      )}
                    </Td>
                    <Td dataLabel="Protection">
                      {zone.protected ? (
                        <>
                          <Label isCompact color="orange">
                            protected
                          </Label>{" "}
                          started <RelativeTime at={zone.protected.sinceMillis} />, ends{" "}
                          <RelativeTime at={zone.protected.untilMillis} />
                        </>
                      ) : (
                        <span className="muster-subtle">inactive</span>
                      )}
                    </Td>
                    <Td isActionCell>
                      {zone.protected && canManage && (
                        <Button
                          variant="secondary"
                          size="sm"
                          onClick={() => setEnding(zone)}
                          aria-label={`End protection of ${zone.zone}`}
                        >
                          End protection
                        </Button>
                      )}
                    </Td>
                  </Tr>
                ))}
              </Tbody>
            </Table>
            {ending !== undefined && (
              <EndProtection
                kind="zone"
                name={ending.zone}
                onConfirm={() =>
                  call("DELETE", "zones/{zone}/protection", {
                    path: { zone: ending.zone },
                    query: { sinceMillis: ending.protected?.sinceMillis },
                  })
                }
                onClose={() => setEnding(undefined)}
              />
            )}
          </>
        )
      }
    </Loaded>
  );
}
