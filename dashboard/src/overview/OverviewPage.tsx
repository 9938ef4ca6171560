import { useQuery } from "@tanstack/react-query";
import { Navigate } from "react-router";
import { applicationsQuery } from "../api/applications";
import { quorumOf, useCluster, type ClusterStatus } from "../api/cluster";
import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { AlertPanel } from "./AlertPanel";
import { clusterAlerts, configAlerts, serviceAlerts } from "./alerts";
import { useFailedSources, useFailingServices, useHosts, useMissedRequests, useZones } from "./api";
import { Applications } from "./Applications";
import { Attention } from "./Attention";
import { Changes } from "./Changes";
import { OverviewStats } from "./OverviewStats";
import "./overview.css";
import { Welcome } from "./Welcome";

/** The start page: the applications that need attention, and then the cluster. */
export function OverviewPage() {
  const { can, canWithin } = usePermissions();
  const namespaces = useNamespaces().data;
  const [seesNamespaces, seesCluster] = [canWithin("read", "/namespaces"), can("read", "/cluster")];
  if (!seesNamespaces && !seesCluster) return <Navigate to="/namespaces" replace />;
  const isAdmin = can("admin", "/namespaces") && can("read", "/namespaces");
  const isNew = namespaces?.length === 0 && canWithin("admin", "/namespaces");
  return (
    <Screen title="Overview">
      <div className="overview">
        {isNew ? <Welcome /> : seesNamespaces && <Attention />}
        {seesNamespaces && <OtherAlerts />}
        {seesCluster && <ClusterAlerts />}
        {seesNamespaces && !isNew && <Lists />}
        {isAdmin && namespaces?.length === 1 && <UntilConnected />}
        {seesCluster && <ClusterStats />}
      </div>
    </Screen>
  );
}

/** Keeps the remaining first steps in view until the only namespace has a process. */
function UntilConnected() {
  const namespace = useDefaultNamespace();
  const applications = useQuery(applicationsQuery(namespace)).data?.applications;
  return (
    applications?.every(({ counts }) => counts.total === 0) && <Welcome existing={namespace} />
  );
}

function ClusterAlerts() {
  const cluster = useCluster();
  return (
    <Loaded query={cluster}>
      {(status) =>
        // A stale status must not be reported as healthy.
        !cluster.isError && (
          <AlertPanel
            title="Cluster"
            note={faultTolerance(status)}
            detected={clusterAlerts(status)}
          />
        )
      }
    </Loaded>
  );
}

function ClusterStats() {
  const status = useCluster().data;
  return status && <OverviewStats status={status} />;
}

function OtherAlerts() {
  const services = useFailingServices();
  const zones = useZones();
  const hosts = useHosts();
  const requests = useMissedRequests();
  const gitSources = useFailedSources();
  const namespace = useDefaultNamespace();
  return (
    <>
      <AlertPanel
        title="Zones and maintenance"
        detected={serviceAlerts(services.data?.services, zones.data, hosts.data, namespace)}
        sources={{ zones, hosts }}
        hideIfEmpty
      />
      <AlertPanel
        title="Configuration"
        detected={configAlerts(requests.data, gitSources.data)}
        sources={{ "change requests": requests, "Git sources": gitSources }}
        hideIfEmpty
      />
    </>
  );
}

function Lists() {
  const namespace = useDefaultNamespace();
  const { canWithin } = usePermissions();
  return (
    <div className="overview-lists">
      {namespace !== "" && canWithin("read", resourceIn(namespace, "configs")) && (
        <Applications namespace={namespace} />
      )}
      <Changes />
    </div>
  );
}

function faultTolerance(status: ClusterStatus): string {
  const { members, reachable, needed, failuresTolerated } = quorumOf(status);
  if (members === 1) return `Single node (${status.node}), no fault tolerance.`;
  const summary = `${reachable} of ${members} members reachable.`;
  if (reachable < needed) return `${summary} Quorum requires ${needed}.`;
  return `${summary} Tolerates ${failuresTolerated === 0 ? "no further failures" : formatCount(failuresTolerated, "failure")}.`;
}
