import { Label, Switch } from "@patternfly/react-core";
import CubesIcon from "@patternfly/react-icons/dist/esm/icons/cubes-icon";
import { useDeferredValue, useMemo } from "react";
import { Link } from "react-router";
import { serviceAddress } from "../ui/addresses";
import { Find } from "../ui/Find";
import { Loaded } from "../ui/Loaded";
import { counted, whole } from "../ui/numbers";
import { Teach } from "../ui/Teach";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useServices, type ServiceLine } from "./api";
import { HealthBar } from "./Parts";

export function ServiceList({ namespace }: { namespace: string }) {
  const services = useServices(namespace);
  return (
    <Loaded query={services}>
      {(lines) =>
        lines.length === 0 ? (
          <Teach
            title="No services registered"
            icon={CubesIcon}
            curl={`curl -X PUT $api/namespaces/${namespace}/services/cart/instances/cart-1 -H 'Content-Type: application/json' -d '{"address": "10.0.0.1", "port": 8080}'`}
          >
            Instances register on startup and send a heartbeat every few seconds. They are removed
            when the heartbeats stop.
          </Teach>
        ) : (
          <Lines namespace={namespace} lines={lines} />
        )
      }
    </Loaded>
  );
}

/** Mirrors the API's `failing` filter. Drained instances count only if no passing one is left. */
function isFailing({ instances, passing, kept = 0, drained = 0, ...line }: ServiceLine): boolean {
  return (
    passing - kept + drained < instances ||
    (passing === 0 && drained > 0) ||
    line.protected !== undefined
  );
}

function Lines({ namespace, lines }: { namespace: string; lines: readonly ServiceLine[] }) {
  const [words, setWords] = useUrlState("search");
  const [failing, setFailing] = useUrlState("failing");
  const wanted = useDeferredValue(words.trim().toLowerCase());
  const failures = useMemo(() => lines.filter(isFailing), [lines]);
  const shown = useMemo(
    () => (failing ? failures : lines).filter(({ name }) => name.toLowerCase().includes(wanted)),
    [lines, failures, failing, wanted],
  );
  const columns = useMemo(() => columnsOf(namespace), [namespace]);
  return (
    <>
      <div className="muster-bar services-filters">
        <Find label="Filter services" value={words} onChange={setWords} />
        <Switch
          label={`Unhealthy only (${whole(failures.length)})`}
          isChecked={failing !== ""}
          onChange={(_, on) => setFailing(on ? "true" : "")}
        />
        <span className="muster-spring" />
        <span className="muster-subtle" role="status">
          {shown.length === lines.length
            ? counted(lines.length, "service")
            : `${whole(shown.length)} of ${counted(lines.length, "service")}`}
        </span>
      </div>
      {shown.length > 0 ? (
        <VirtualTable label="Services" rows={shown} columns={columns} keyOf={(line) => line.name} />
      ) : (
        <p className="services-nothing">
          {failing && wanted === "" ? "No unhealthy services." : "No matching services."}
        </p>
      )}
    </>
  );
}

function columnsOf(namespace: string): readonly Column<ServiceLine>[] {
  return [
    {
      name: "Service",
      width: "minmax(8rem, 1.5fr)",
      cell: (line) => (
        <>
          <Link to={serviceAddress(namespace, line.name)}>{line.name}</Link>{" "}
          {line.protected && (
            <Label isCompact color="orange">
              protected
            </Label>
          )}
        </>
      ),
    },
    {
      name: "Serving",
      width: "minmax(9rem, 1fr)",
      cell: ({ passing, instances, drained = 0 }) => (
        <HealthBar passing={passing} drained={drained} total={instances} />
      ),
    },
    {
      name: "Owner",
      width: "minmax(8rem, 1fr)",
      wideOnly: true,
      cell: ({ owner }) => <span title={owner}>{owner}</span>,
    },
    {
      name: "Description",
      width: "minmax(8rem, 2fr)",
      wideOnly: true,
      cell: ({ description }) => <span title={description}>{description}</span>,
    },
  ];
}
