import { Button, Flex } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { usePermissions } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { notify } from "../ui/notices";
import { formatBytes, formatCount } from "../ui/numbers";
import { treeAddress } from "../ui/treeScreens";
import { deleteNode, isReserved, type NodeStat } from "./api";
import { CreateNode } from "./CreateNode";
import { nameOf, parentOf } from "./folders";

/** The create and delete actions of a node. Nodes that Muster manages have none. */
export function NodeActions({ node }: { node: NodeStat }) {
  const [dialog, setDialog] = useState<"create" | "delete">();
  const navigate = useNavigate();
  const { can, canWithin } = usePermissions();
  if (isReserved(node.path)) return null;
  const close = () => setDialog(undefined);
  const name = nameOf(node.path);
  return (
    <Flex gap={{ default: "gapSm" }}>
      {node.kind !== "ephemeral" && canWithin("write", `/tree${node.path}`) && (
        <Button variant="primary" onClick={() => setDialog("create")}>
          Create child
        </Button>
      )}
      {node.path !== "/" && can("write", `/tree${node.path}`) && (
        <Button variant="secondary" isDanger onClick={() => setDialog("delete")}>
          Delete
        </Button>
      )}
      {dialog === "create" && <CreateNode parent={node.path} onClose={close} />}
      {dialog === "delete" && (
        <ConfirmByName
          title={`Delete ${name}?`}
          name={name}
          action="Delete"
          revision={node.subtreeRevision}
          changesSince={() =>
            `The node or a descendant changed. Its size is now ${formatBytes(node.bytes)}.`
          }
          onConfirm={async (revision) => {
            await deleteNode(node, revision);
            notify(`${name} deleted`);
          }}
          onDone={() => navigate(treeAddress(parentOf(node.path)))}
          onClose={close}
        >
          <p>
            <code>{node.path}</code>{" "}
            {node.children === 0
              ? "and its data will be deleted."
              : `and its ${formatCount(node.children, "child", "children")} will be deleted recursively.`}
          </p>
        </ConfirmByName>
      )}
    </Flex>
  );
}
