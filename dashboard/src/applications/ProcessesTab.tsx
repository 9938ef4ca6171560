import { Alert, Skeleton } from "@patternfly/react-core";
import { Link } from "react-router";
import { resourceIn, useCan } from "../api/permissions";
import { useInstances, type Instance } from "../api/instances";
import { InstanceStatusLabel } from "../ui/StatusLabel";
import { instanceAddress, itemAddress } from "../ui/addresses";
import { ProblemAlert } from "../ui/Loaded";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Software } from "../ui/Software";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { ConfigStatus } from "../ui/ConfigStatus";
import { keyOf, nameOf, useTraffic, type Application, type Process } from "./api";
import { FAILED, LATENCY, RATE, textOf, type Figures } from "./traffic/measures";
import { UnusedKeys } from "./UnusedKeys";

interface Props {
  readonly namespace: string;
  readonly application: Application;
}

interface Row {
  readonly name: string;
  readonly process: Process;
  /** The details of its instance, if that belongs to the service with the application's name. */
  readonly instance?: Instance;
  /** Whether other instances have the same client, and so the same status. */
  readonly isShared: boolean;
  /** Its requests of about the last minute. */
  readonly figures: Figures | undefined;
}

/** The application's processes, with the software version and configuration that each runs. */
export function ProcessesTab(props: Props) {
  const { name } = props.application;
  const mayRead = useCan("read", resourceIn(props.namespace, "services", name));
  // A service name cannot contain a slash.
  return mayRead && !name.includes("/") ? (
    <RegisteredInstances {...props} />
  ) : (
    <ProcessTable {...props} instances={[]} />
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
      <ProcessTable {...props} instances={error ? [] : data.instances} />
    </>
  );
}

function ProcessTable({
  namespace,
  application,
  instances,
}: Props & { instances: readonly Instance[] }) {
  const { processes, counts } = application;
  const counted = useTraffic(namespace, application.name).data?.processes ?? [];
  const figures = new Map(counted.map((each) => [each.client, each.figures]));
  const byId = new Map(instances.map((instance) => [instance.id, instance]));
  const clientCounts = new Map<string | undefined, number>();
  for (const { client } of processes) clientCounts.set(client, (clientCounts.get(client) ?? 0) + 1);
  const rows: Row[] = processes.map((process) => ({
    name: nameOf(process),
    figures: figures.get(process.client ?? ""),
    process,
    instance: process.service === application.name ? byId.get(process.instance ?? "") : undefined,
    isShared: process.client !== undefined && (clientCounts.get(process.client) ?? 0) > 1,
  }));

  return (
    <div className="application-stack">
      {counts.total > rows.length && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title={`Showing the ${rows.length} processes with the worst status, of ${counts.total}.`}
        />
      )}
      <UnusedKeys processes={processes} />
      {rows.length === 0 ? (
        <EmptyHelp title="No processes">
          A process appears here when it registers as the service {application.name} or loads this
          application's configuration.
        </EmptyHelp>
      ) : (
        <VirtualTable
          label="Processes"
          rows={rows}
          columns={columnsOf(namespace, figures.size > 0)}
          keyOf={({ process }) => keyOf(process)}
        />
      )}
      {rows.some(({ isShared }) => isShared) && (
        <p className="muster-subtle">
          * These processes have the same address, so Muster cannot tell their requests apart. They
          show the configuration that any of them loaded last.
        </p>
      )}
      {rows.some(({ process }) => process.instance === undefined) && (
        <p className="muster-subtle">
          “Client only” rows loaded the configuration but match no registered instance that you can
          see.
        </p>
      )}
    </div>
  );
}

const REQUESTS: Column<Row> = {
  name: "Requests",
  wideOnly: true,
  width: "minmax(6.5rem, 1.2fr)",
  cell: ({ figures }) =>
    figures &&
    (figures.requests === 0 ? (
      "none"
    ) : (
      <div
        className="application-cell"
        title={`${figures.serverErrors} server errors and ${figures.clientErrors} client errors in ${figures.requests} requests`}
      >
        <div>{textOf(FAILED, figures)} failed</div>
        <small>
          {textOf(RATE, figures)} · {textOf(LATENCY, figures)}
        </small>
      </div>
    )),
};

const REGISTERED_BY: Column<Row> = {
  name: "Registered by",
  width: "minmax(8rem, 1fr)",
  wideOnly: true,
  cell: ({ instance }) =>
    instance?.registeredBy && (
      <span title={instance.registeredBy.library}>
        <Software {...instance.registeredBy} />
      </span>
    ),
};

function columnsOf(namespace: string, hasFigures: boolean): Column<Row>[] {
  return [
    {
      name: "Process",
      width: "minmax(min(7rem, 18vw), 1.5fr)",
      cell: ({ name, process }) => (
        <span className="application-process" title={process.client ?? name}>
          {process.service !== undefined ? (
            <Link to={instanceAddress(namespace, process.service, name)}>{name}</Link>
          ) : (
            name
          )}
        </span>
      ),
    },
    {
      name: "Health",
      width: "7.5rem",
      cell: ({ instance, process }) =>
        instance ? (
          <InstanceStatusLabel instance={instance} />
        ) : (
          <span className="muster-subtle">
            {process.health ?? (process.ended ? "ended" : "client only")}
          </span>
        ),
    },
    ...(hasFigures ? [REQUESTS] : []),
    {
      name: "Version",
      wideOnly: true,
      width: "minmax(5rem, 0.6fr)",
      cell: ({ instance }) => instance?.version,
    },
    {
      name: "Profiles",
      width: "minmax(5rem, 0.7fr)",
      wideOnly: true,
      cell: ({ process }) => process.profiles.join(", "),
    },
    {
      name: "Configuration",
      width: "8rem",
      cell: ({ process, isShared }) => (
        <ConfigStatus status={process.status} suffix={isShared ? " *" : ""} />
      ),
    },
    {
      name: "Revision",
      width: "6rem",
      wideOnly: true,
      cell: ({ process }) => process.revision || "",
    },
    {
      name: "Report",
      width: "minmax(8rem, 3fr)",
      wideOnly: true,
      cell: ({
        process: {
          items: [item],
        },
      }) =>
        item && (
          <div className="application-cell">
            <div title={item.failure}>{describe(item)}</div>
            <small>
              <Link to={`${itemAddress(namespace, item.name)}?tab=delivery`}>{item.name}</Link>
            </small>
          </div>
        ),
    },
    // A laptop's screen has no room for this beside the requests. The instance's page shows it too.
    ...(hasFigures ? [] : [REGISTERED_BY]),
  ];
}

function describe({ revision, published, status, failure }: Process["items"][number]): string {
  if (failure !== undefined) return `Rejects revision ${revision}: ${failure}`;
  if (revision === 0) return "Not received";
  if (status !== "behind") return `Revision ${revision} received`;
  return published === 0 ? "Deleted since" : `Revision ${revision}; ${published} is published`;
}
