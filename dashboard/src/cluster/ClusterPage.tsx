import { quorumOf, useCluster, type ClusterStatus } from "../api/cluster";
import { Stat } from "../ui/Stat";
import { Loaded } from "../ui/Loaded";
import { formatBytes, formatCount, formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { ConsistencyCheck } from "./ConsistencyCheck";
import { Budget } from "./Budget";
import "./cluster.css";
import { Features } from "./Features";
import { Members } from "./Members";

/** Shows the members, their replication status and the data budget. */
export function ClusterPage() {
  const cluster = useCluster();
  return (
    <Screen title="Members">
      <Loaded query={cluster}>
        {(status) => (
          <div className="cluster">
            <ClusterStats status={status} />
            <Members status={status} />
            <div className="cluster-parts">
              <Budget status={status} />
              <Features />
            </div>
            {status.members.length > 1 && <ConsistencyCheck status={status} />}
          </div>
        )}
      </Loaded>
    </Screen>
  );
}

function ClusterStats({ status }: { status: ClusterStatus }) {
  const quorum = quorumOf(status);
  return (
    <div className="muster-stats">
      <Stat
        name="Reachable"
        value={`${quorum.reachable} of ${quorum.members}`}
        note={`${quorum.needed} needed for quorum`}
      />
      <Stat
        name="Leader"
        value={status.leader ?? "none"}
        note={`term ${formatNumber(status.term)}`}
      />
      <Stat name="Revision" value={formatNumber(status.revision)} note="latest applied" />
      <Stat
        name="Data"
        value={formatBytes(status.dataBytes)}
        note={formatCount(status.nodes, "tree node")}
      />
      <Stat name="Sessions" value={formatNumber(status.sessions)} note="active" />
    </div>
  );
}
