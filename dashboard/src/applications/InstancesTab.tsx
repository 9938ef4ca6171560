import { Alert, Label, Skeleton } from "@patternfly/react-core";
import { Link } from "react-router";
import { resourceIn, useCan } from "../api/permissions";
import { useInstances, type Instance } from "../api/instances";
import { InstanceStatusLabel } from "../ui/StatusLabel";
import { itemAddress, serviceAddress } from "../ui/addresses";
import { ProblemAlert } from "../ui/Loaded";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Software } from "../ui/Software";
import { RelativeTime } from "../ui/time";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useConfigurations, useDeliveries, type Application } from "./api";
import { matchClients } from "./clients";
import { deliveriesOf, type Delivery } from "./deliveries";

interface Props {
  readonly namespace: string;
  readonly application: Application;
}

/** A registered instance, a configuration client, or both. */
interface Row {
  readonly name: string;
  readonly instance?: Instance;
  readonly delivery?: Delivery;
  /** Whether other instances have the same client name, and so the same delivery. */
  readonly isShared?: boolean;
}

const COLORS = {
  failed: "red",
  behind: "orange",
  "needs restart": "yellow",
  canary: "purple",
  current: "green",
} as const;

/** Limits the profiles checked, because finding the shared items of each takes a request. */
const PROFILES_MAX = 16;

/** The application's instances, with the software version and configuration that each runs. */
export function InstancesTab(props: Props) {
  const { name } = props.application;
  const mayRead = useCan("read", resourceIn(props.namespace, "services", name));
  // A service name cannot contain a slash.
  return mayRead && !name.includes("/") ? (
    <RegisteredInstances {...props} />
  ) : (
    <InstanceTable {...props} instances={[]} />
  );
}

function RegisteredInstances(props: Props) {
  const { data, error, isPending } = useInstances({
    namespace: props.namespace,
    service: props.application.name,
  });
  if (isPending) return <Skeleton height="8rem" screenreaderText="Loading" />;
  return (
    <>
      {error && error.status !== 404 && (
        <ProblemAlert title="Could not load the registered instances" problem={error} />
      )}
      <InstanceTable {...props} instances={error ? [] : data.instances} />
    </>
  );
}

function InstanceTable({
  namespace,
  application,
  instances,
}: Props & { instances: readonly Instance[] }) {
  const scopes = ["", ...application.profiles.slice(0, PROFILES_MAX)].map((profile) => ({
    namespace,
    profile,
  }));
  const configurations = useConfigurations(application.name, scopes);
  const layers = configurations.flatMap(({ data }) =>
    data ? [...data.layers, ...data.ignored] : [],
  );
  const reports = useDeliveries(namespace, [
    ...new Set([...application.items, ...layers.map(({ item }) => item)]),
  ]);
  const queries = [...configurations, ...reports];
  if (queries.some(({ isPending }) => isPending))
    return <Skeleton height="8rem" screenreaderText="Loading" />;

  const error = queries.find(({ isError }) => isError)?.error;
  const pages = reports.flatMap(({ data }) => data ?? []);
  const deliveries = deliveriesOf(pages);
  // Counts only the application's own items: other applications also load the shared ones.
  const unregistered = new Set(
    pages
      .filter(({ name }) => application.items.includes(name))
      .flatMap((page) => page.reports.map(({ client }) => client)),
  );
  const clients = matchClients(application.name, instances, deliveries.keys());
  const instanceCounts = new Map<string, number>();
  for (const client of clients.values()) {
    unregistered.delete(client);
    instanceCounts.set(client, (instanceCounts.get(client) ?? 0) + 1);
  }
  const rows: Row[] = [
    ...instances.map((instance) => {
      const client = clients.get(instance.id) ?? "";
      const isShared = (instanceCounts.get(client) ?? 0) > 1;
      return { name: instance.id, instance, delivery: deliveries.get(client), isShared };
    }),
    ...[...unregistered].sort().map((name) => ({ name, delivery: deliveries.get(name) })),
  ];

  return (
    <div className="application-stack">
      {error && <ProblemAlert title="The configuration status may be incomplete" problem={error} />}
      {(pages.some(({ next }) => next) || application.profiles.length > PROFILES_MAX) && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title="Too many clients or profiles to check them all. Each item lists all its clients."
        />
      )}
      {rows.length === 0 ? (
        <EmptyHelp title="No instances">
          An instance appears here when it registers as the service {application.name} or loads this
          application's configuration.
        </EmptyHelp>
      ) : (
        <VirtualTable
          label="Instances"
          rows={rows}
          columns={columnsOf(namespace, application.name)}
          keyOf={({ name, instance }) => `${instance ? "instance" : "client"} ${name}`}
        />
      )}
      {rows.some(({ isShared }) => isShared) && (
        <p className="muster-subtle">
          * These instances have the same address, so Muster cannot tell their requests apart. They
          show the configuration that any of them loaded last.
        </p>
      )}
      {unregistered.size > 0 && (
        <p className="muster-subtle">
          “Client only” rows loaded the configuration but match no registered instance that you can
          see. They remain for a day after they stop.
        </p>
      )}
    </div>
  );
}

function columnsOf(namespace: string, service: string): Column<Row>[] {
  return [
    {
      name: "Instance",
      width: "minmax(8rem, 2fr)",
      cell: ({ name, instance }) => (
        <span title={name}>
          {instance ? (
            <Link to={`${serviceAddress(namespace, service)}?instance=${encodeURIComponent(name)}`}>
              {name}
            </Link>
          ) : (
            name
          )}
        </span>
      ),
    },
    {
      name: "Health",
      width: "7.5rem",
      wideOnly: true,
      cell: ({ instance }) =>
        instance ? (
          <InstanceStatusLabel instance={instance} />
        ) : (
          <span className="muster-subtle">client only</span>
        ),
    },
    { name: "Version", width: "minmax(5rem, 0.6fr)", cell: ({ instance }) => instance?.version },
    {
      name: "Configuration",
      width: "8rem",
      cell: ({ delivery, isShared }) => (
        <Label isCompact color={delivery ? COLORS[delivery.status] : "grey"}>
          {delivery?.status ?? "no report"}
          {isShared && " *"}
        </Label>
      ),
    },
    {
      name: "Revision",
      width: "6rem",
      wideOnly: true,
      cell: ({ delivery }) => delivery?.revision || "",
    },
    {
      name: "Report",
      width: "minmax(8rem, 2.2fr)",
      wideOnly: true,
      cell: ({ delivery }) =>
        delivery && (
          <div className="application-cell">
            <div title={delivery.report.failure}>
              Revision {delivery.report.revision} {delivery.report.result.replace("-", " ")}
              {delivery.report.failure && `: ${delivery.report.failure}`}
            </div>
            <small>
              <Link to={`${itemAddress(namespace, delivery.item)}?tab=delivery`}>
                {delivery.item}
              </Link>{" "}
              <RelativeTime at={delivery.report.reported} />
            </small>
          </div>
        ),
    },
    {
      name: "Registered by",
      width: "minmax(7rem, 1.5fr)",
      wideOnly: true,
      cell: ({ instance }) =>
        instance?.registeredBy && (
          <span title={instance.registeredBy.library}>
            <Software {...instance.registeredBy} />
          </span>
        ),
    },
  ];
}
