import { Label } from "@patternfly/react-core";
import { useEffect } from "react";
import { useLocation } from "react-router";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Page";
import { treeAddress } from "../ui/treeScreens";
import { useFolders, useNode } from "./api";
import { nameOf, parentOf } from "./folders";
import { GoTo } from "./GoTo";
import { NodeActions } from "./NodeActions";
import { NodeView } from "./NodeView";
import { TreeView } from "./TreeView";
import "./tree.css";

/**
 * The node that an address names. The router's own parameters do not do: they take an encoded
 * slash within a name for one between names.
 */
function pathOf(pathname: string): string {
  const names = pathname.split("/").slice(2).filter(Boolean);
  return `/${names.map(decodeURIComponent).join("/")}`;
}

/** The replicated tree as it is: its nodes at the left, and one of them with its data and stat. */
export function TreePage() {
  const { pathname, state } = useLocation() as { pathname: string; state: unknown };
  const path = pathOf(pathname);
  const [shown, folders] = useFolders();
  const node = useNode(path);
  const still = state === "still";
  useEffect(() => folders.reveal(path, !still), [folders, path, still]);

  const trail: [string, string][] = [];
  for (let above = path; above !== "/";) {
    above = parentOf(above);
    trail.unshift([above === "/" ? "Tree" : nameOf(above), treeAddress(above)]);
  }
  const gone = node.error?.code === "unknown-node";
  return (
    <Screen
      title={path === "/" ? "Tree" : nameOf(path)}
      trail={trail}
      labels={
        node.data && !gone && path !== "/" ? (
          <Label isCompact>{node.data.kind}</Label>
        ) : (
          gone && <Label color="red">not found</Label>
        )
      }
      actions={node.data && !gone && <NodeActions key={path} node={node.data} />}
    >
      <div className="tree-panes">
        <div className="tree-pane">
          <GoTo path={path} />
          <TreeView shown={shown} folders={folders} selected={path} />
        </div>
        <Loaded query={node}>{(stat) => <NodeView key={path} node={stat} />}</Loaded>
      </div>
    </Screen>
  );
}
