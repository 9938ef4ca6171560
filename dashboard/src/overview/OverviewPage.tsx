import { Navigate } from "react-router";
import { quorumOf, useCluster, type ClusterStatus } from "../api/cluster";
import { useNamespaces } from "../api/namespaces";
import { useCan, usePermissions } from "../api/permissions";
import { Allowed } from "../ui/Allowed";
import { Loaded } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { AlertPanel } from "./AlertPanel";
import { clusterAlerts, configAlerts, serviceAlerts } from "./alerts";
import {
  useFailedSources,
  useFailingServices,
  useHosts,
  useMissedRequests,
  useRejectedItems,
  useStalledRollouts,
  useZones,
} from "./api";
import { Changes } from "./Changes";
import { OverviewStats } from "./OverviewStats";
import "./overview.css";
import { Unhealthy } from "./Unhealthy";
import { Welcome } from "./Welcome";

/** The start page. Users without access to the cluster status start at their namespaces. */
export function OverviewPage() {
  return useCan("read", "/cluster") ? <Overview /> : <Navigate to="/namespaces" replace />;
}

function Overview() {
  const cluster = useCluster();
  return (
    <Screen title="Overview">
      <Loaded query={cluster}>
        {(status) => (
          <div className="overview">
            {/* A stale status must not be reported as healthy. */}
            {!cluster.isError && (
              <AlertPanel
                title="Cluster"
                note={faultTolerance(status)}
                detected={clusterAlerts(status)}
              />
            )}
            <OverviewStats status={status} />
            <Allowed verb="read" on="/namespaces">
              <AllNamespaces isStale={cluster.isError} />
            </Allowed>
          </div>
        )}
      </Loaded>
    </Screen>
  );
}

function AllNamespaces({ isStale }: { isStale: boolean }) {
  const services = useFailingServices();
  const zones = useZones();
  const hosts = useHosts();
  const rollouts = useStalledRollouts();
  const requests = useMissedRequests();
  const gitSources = useFailedSources();
  const rejections = useRejectedItems();
  const namespace = useDefaultNamespace();
  const isEmpty = useNamespaces().data?.length === 0;
  const { canWithin } = usePermissions();
  return (
    <>
      <AlertPanel
        title="Services"
        detected={serviceAlerts(services.data?.services, zones.data, hosts.data, namespace)}
        sources={{ services, zones, hosts }}
        hideIfEmpty={isStale}
      />
      <AlertPanel
        title="Configuration"
        detected={configAlerts(rollouts.data, requests.data, gitSources.data, rejections.data)}
        sources={{
          rollouts,
          "change requests": requests,
          "Git sources": gitSources,
          "rejected items": rejections,
        }}
        hideIfEmpty
      />
      {isEmpty && canWithin("admin", "/namespaces") ? (
        <Welcome />
      ) : (
        <div className="overview-lists">
          <Unhealthy query={services} />
          <Changes />
        </div>
      )}
    </>
  );
}

function faultTolerance(status: ClusterStatus): string {
  const { members, reachable, needed, failuresTolerated } = quorumOf(status);
  if (members === 1) return `Single node (${status.node}), no fault tolerance.`;
  const summary = `${reachable} of ${members} members reachable.`;
  if (reachable < needed) return `${summary} Quorum requires ${needed}.`;
  return `${summary} Tolerates ${failuresTolerated === 0 ? "no further failures" : formatCount(failuresTolerated, "failure")}.`;
}
