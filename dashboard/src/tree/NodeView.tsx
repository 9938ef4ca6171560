import { Alert, Card, CardBody, CardTitle } from "@patternfly/react-core";
import { Link } from "react-router";
import { useIsUnknownNamespace } from "../api/namespaces";
import { CurlLine } from "../ui/EmptyHelp";
import { isZooKeeperClientNode, screenOf } from "../ui/treeScreens";
import { isReserved, type NodeStat } from "./api";
import { DataCard } from "./DataCard";
import { StatCard } from "./StatCard";

/** Shows a node's data and metadata, and whether it is read-only. */
export function NodeView({ node }: { node: NodeStat }) {
  const isUnknown = useIsUnknownNamespace();
  const screen = screenOf(node.path, isUnknown);
  return (
    <div className="tree-node-view">
      {isReserved(node.path) && (
        <Alert
          isInline
          isPlain
          component="p"
          variant="info"
          title={
            isZooKeeperClientNode(node.path, isUnknown)
              ? "Read-only: this node is managed by a ZooKeeper client."
              : "Read-only: this node is managed by Muster."
          }
          {...(screen && { actionLinks: <Link to={screen.to}>{screen.name}</Link> })}
        />
      )}
      <Contents node={node} />
      <StatCard node={node} />
    </div>
  );
}

function Contents({ node }: { node: NodeStat }) {
  if (node.path === "/") return <Introduction />;
  if (!("secret" in node.attributes)) return <DataCard node={node} />;
  return (
    <Card isCompact>
      <CardTitle component="h2">Encrypted secret</CardTitle>
      <CardBody>The tree does not show secrets. Open the config to reveal its content.</CardBody>
    </Card>
  );
}

function Introduction() {
  return (
    <Card isCompact>
      <CardTitle component="h2">Hierarchical key-value store</CardTitle>
      <CardBody>
        <p className="tree-intro">
          Each node holds data, can have children and can be watched. Select a node, or create one:
        </p>
        <CurlLine
          command={`curl -X PUT "$api/tree/jobs/nightly?parents=true" --data-binary 'at 3'`}
        />
      </CardBody>
    </Card>
  );
}
