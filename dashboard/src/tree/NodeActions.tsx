import { Button, Flex } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { usePermissions } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { notify } from "../ui/notices";
import { bytes, counted } from "../ui/numbers";
import { treeAddress } from "../ui/treeScreens";
import { deleteNode, isReserved, type NodeStat } from "./api";
import { CreateNode } from "./CreateNode";
import { nameOf, parentOf } from "./folders";

/** The create and delete actions of a node. Nodes that Muster manages have none. */
export function NodeActions({ node }: { node: NodeStat }) {
  const [doing, setDoing] = useState<"create" | "delete">();
  const navigate = useNavigate();
  const { can, canWithin } = usePermissions();
  if (isReserved(node.path)) return null;
  const close = () => setDoing(undefined);
  const name = nameOf(node.path);
  return (
    <Flex gap={{ default: "gapSm" }}>
      {node.kind !== "ephemeral" && canWithin("write", `/tree${node.path}`) && (
        <Button variant="primary" onClick={() => setDoing("create")}>
          Create child
        </Button>
      )}
      {node.path !== "/" && can("write", `/tree${node.path}`) && (
        <Button variant="secondary" isDanger onClick={() => setDoing("delete")}>
          Delete
        </Button>
      )}
      {doing === "create" && <CreateNode parent={node.path} onClose={close} />}
      {doing === "delete" && (
        <ConfirmByName
          title={`Delete ${name}?`}
          name={name}
          action="Delete"
          revision={node.modifiedRevision}
          meanwhile={() => `The node's data changed. Its size is now ${bytes(node.bytes)}.`}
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
              : `and its ${counted(node.children, "child", "children")} will be deleted recursively.`}
          </p>
        </ConfirmByName>
      )}
    </Flex>
  );
}
