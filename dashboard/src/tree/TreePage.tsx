import { Label } from "@patternfly/react-core";
import { useEffect } from "react";
import { useLocation } from "react-router";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { treeAddress } from "../ui/treeScreens";
import { useFolders, useNode } from "./api";
import { nameOf, parentOf } from "./folders";
import { GoTo } from "./GoTo";
import { NodeActions } from "./NodeActions";
import { NodeView } from "./NodeView";
import { TreeView } from "./TreeView";
import "./tree.css";

/**
 * Extracts the node path from the URL. The router's parameters cannot be used, because they decode
 * a slash inside a name into a separator.
 */
function pathOf(pathname: string): string {
  const names = pathname.split("/").slice(2).filter(Boolean);
  return `/${names.map(decodeURIComponent).join("/")}`;
}

/** Browses the replicated tree, showing the selected node's data and metadata beside it. */
export function TreePage() {
  const { pathname, state } = useLocation() as { pathname: string; state: unknown };
  const path = pathOf(pathname);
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
