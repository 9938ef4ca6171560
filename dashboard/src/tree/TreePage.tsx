import { Label } from "@patternfly/react-core";
import { useEffect } from "react";
import { useLocation } from "react-router";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { treeAddress } from "../ui/treeScreens";
import { useRouteName } from "../ui/useRouteName";
import { useFolders, useNode } from "./api";
import { nameOf, parentOf } from "./folders";
import { GoTo } from "./GoTo";
import { NodeActions } from "./NodeActions";
import { NodeView } from "./NodeView";
import { TreeView } from "./TreeView";
import "./tree.css";

/** Browses the replicated tree, showing the selected node's data and metadata beside it. */
export function TreePage() {
  const { state } = useLocation() as { state: unknown };
  const path = `/${useRouteName("tree")}`;
  const [tree, folders] = useFolders();
  const node = useNode(path);
  // TreeView passes "still" when the user selects a node with the arrow keys.
  const keepCollapsed = state === "still";
  useEffect(() => folders.reveal(path, !keepCollapsed), [folders, path, keepCollapsed]);

  const breadcrumbs: [string, string][] = [];
  for (let ancestor = path; ancestor !== "/";) {
    ancestor = parentOf(ancestor);
    breadcrumbs.unshift([ancestor === "/" ? "Tree" : nameOf(ancestor), treeAddress(ancestor)]);
  }
  const isMissing = node.error?.code === "unknown-node";
  return (
    <Screen
      title={path === "/" ? "Tree" : nameOf(path)}
      breadcrumbs={breadcrumbs}
      labels={
        node.data && !isMissing && path !== "/" ? (
          <Label isCompact>{node.data.kind}</Label>
        ) : (
          isMissing && <Label color="red">not found</Label>
        )
      }
      actions={node.data && !isMissing && <NodeActions key={path} node={node.data} />}
    >
      <div className="tree-panes">
        <div className="tree-pane">
          <GoTo path={path} />
          <TreeView tree={tree} folders={folders} selected={path} />
        </div>
        <Loaded query={node}>{(stat) => <NodeView key={path} node={stat} />}</Loaded>
      </div>
    </Screen>
  );
}
