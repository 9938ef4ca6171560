import { quorumOf, useCluster, type ClusterStatus } from "../api/cluster";
import { Figure } from "../ui/Figure";
import { Loaded } from "../ui/Loaded";
import { bytes, counted, whole } from "../ui/numbers";
import { Screen } from "../ui/Page";
import { Agreement } from "./Agreement";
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
            <Figures status={status} />
            <Members status={status} />
            <div className="cluster-parts">
              <Budget status={status} />
              <Features />
            </div>
            {status.members.length > 1 && <Agreement status={status} />}
          </div>
        )}
      </Loaded>
    </Screen>
  );
}

function Figures({ status }: { status: ClusterStatus }) {
  const quorum = quorumOf(status);
  return (
    <div className="muster-figures">
      <Figure
        name="Reachable"
        value={`${quorum.reachable} of ${quorum.members}`}
        note={`${quorum.needed} needed for quorum`}
      />
      <Figure name="Leader" value={status.leader ?? "none"} note={`term ${whole(status.term)}`} />
      <Figure name="Revision" value={whole(status.revision)} note="latest applied" />
      <Figure
        name="Data"
        value={bytes(status.dataBytes)}
        note={counted(status.nodes, "tree node")}
      />
      <Figure name="Sessions" value={whole(status.sessions)} note="active" />
    </div>
  );
}
