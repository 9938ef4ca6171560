import { Label, Switch } from "@patternfly/react-core";
import CubesIcon from "@patternfly/react-icons/dist/esm/icons/cubes-icon";
import { useDeferredValue, useMemo } from "react";
import { Link } from "react-router";
import { serviceAddress } from "../ui/addresses";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useServices, type ServiceSummary } from "./api";
import { HealthBar } from "./HealthBar";

/** The statuses that get a label. */
const COLORS: Readonly<Partial<Record<ServiceSummary["status"], "red" | "orange">>> = {
  down: "red",
  degraded: "orange",
  impaired: "orange",
};

export function ServiceList({ namespace }: { namespace: string }) {
  const services = useServices(namespace);
  return (
    <Loaded query={services}>
      {(rows) =>
        rows.length === 0 ? (
          <EmptyHelp
            title="No services registered"
            icon={CubesIcon}
            curl={`curl -X PUT $api/namespaces/${namespace}/services/cart/instances/cart-1 -H 'Content-Type: application/json' -d '{"address": "10.0.0.1", "port": 8080}'`}
          >
            Instances register on startup and send a heartbeat every few seconds. They are removed
            when the heartbeats stop.
          </EmptyHelp>
        ) : (
          <ServiceTable namespace={namespace} rows={rows} />
        )
      }
    </Loaded>
  );
}

function ServiceTable({ namespace, rows }: { namespace: string; rows: readonly ServiceSummary[] }) {
  const [search, setSearch] = useUrlState("search");
  const [failing, setFailing] = useUrlState("failing");
  const needle = useDeferredValue(search.trim().toLowerCase());
  const failures = useServices(namespace, true).data;
  const shown = useMemo(
    () =>
      (failing ? (failures ?? []) : rows).filter(({ name }) => name.toLowerCase().includes(needle)),
    [rows, failures, failing, needle],
  );
  const columns = useMemo(() => columnsOf(namespace), [namespace]);
  return (
    <>
      <div className="muster-bar services-filters">
        <SearchField label="Filter services" value={search} onChange={setSearch} />
        <Switch
          label={`Unhealthy only (${failures ? formatNumber(failures.length) : "…"})`}
          isChecked={failing !== ""}
          onChange={(_, on) => setFailing(on ? "true" : "")}
        />
        <span className="muster-spacer" />
        <span className="muster-subtle" role="status">
          {shown.length === rows.length
            ? formatCount(rows.length, "service")
            : `${formatNumber(shown.length)} of ${formatCount(rows.length, "service")}`}
        </span>
      </div>
      {shown.length > 0 ? (
        <VirtualTable
          label="Services"
          rows={shown}
          columns={columns}
          keyOf={(service) => service.name}
        />
      ) : (
        <p className="services-empty">
          {failing && failures && needle === ""
            ? "No unhealthy services."
            : "No matching services."}
        </p>
      )}
    </>
  );
}

function StatusLabel({ status }: Pick<ServiceSummary, "status">) {
  const color = COLORS[status];
  return (
    color && (
      <Label isCompact color={color}>
        {status}
      </Label>
    )
  );
}

function columnsOf(namespace: string): readonly Column<ServiceSummary>[] {
  return [
    {
      name: "Service",
      width: "minmax(8rem, 1.5fr)",
      cell: (service) => (
        <span className="services-name">
          <Link to={serviceAddress(namespace, service.name)} title={service.name}>
            {service.name}
          </Link>{" "}
          <StatusLabel status={service.status} />
          {service.protected && (
            <Label isCompact color="orange">
              protected
            </Label>
          )}
        </span>
      ),
    },
    {
      name: "Serving",
      width: "minmax(9rem, 1fr)",
      cell: (service) => <HealthBar service={service} />,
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
