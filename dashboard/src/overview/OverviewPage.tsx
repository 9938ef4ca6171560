import { useQuery } from "@tanstack/react-query";
import { Navigate } from "react-router";
import { applicationsQuery } from "../api/applications";
import { quorumOf, useCluster, useClusterStatus, type ClusterStatus } from "../api/cluster";
import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { ProblemAlert } from "../ui/Loaded";
import { formatCount } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { useProblems } from "../api/problems";
import { Applications } from "./Applications";
import { Changes } from "./Changes";
import { OverviewStats } from "./OverviewStats";
import "./overview.css";
import { ProblemGroups, ProblemPanel } from "./ProblemPanel";
import { Welcome } from "./Welcome";

/** The start page: the problems, the applications, and then the cluster. */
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
        <Problems />
        {isNew && <Welcome />}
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

function Problems() {
  const { data, error } = useProblems();
  const status = useClusterStatus();
  // A stale list must not be reported as healthy.
  if (error) {
    return (
      <>
        <ProblemPanel state="warning" title="Status unknown" />
        <ProblemAlert title="Failed to load the problems" problem={error} />
      </>
    );
  }
  if (data === undefined) return <ProblemPanel state="info" title="Checking…" />;
  const omitted = data.total - data.problems.length;
  return (
    <div className="overview-problems">
      <ProblemGroups
        problems={data.problems}
        note={status.isSuccess ? faultTolerance(status.data) : undefined}
      />
      {omitted > 0 && <p>Not shown: {formatCount(omitted, "more problem")} of the same kinds.</p>}
    </div>
  );
}

function ClusterStats() {
  const status = useCluster().data;
  return status && <OverviewStats status={status} />;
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
