import { childOf, hasMore, nameOf, parentOf, type NodeSummary, type TreeState } from "./folders";

/** A row of the tree view. */
export type Row =
  | {
      readonly kind: "node";
      readonly path: string;
      readonly name: string;
      readonly depth: number;
      readonly open: boolean;
      /** Undefined for a node that was selected by path before its page was loaded. */
      readonly summary?: NodeSummary;
    }
  /** A placeholder for the children of `path` that are not loaded yet. */
  | { readonly kind: "more"; readonly path: string; readonly depth: number };

/** Flattens the expanded nodes into rows. The selected node is always included. */
export function rowsOf({ open, folders }: TreeState, selected: string): Row[] {
  const rows: Row[] = [];
  const selectedPaths = new Set<string>();
  for (let path = selected; path !== "/"; path = parentOf(path)) selectedPaths.add(path);

  const addChildren = (path: string, depth: number) => {
    const folder = folders.get(path);
    let found = false;
    for (const { children } of folder?.pages ?? []) {
      for (const summary of children) {
        const child = childOf(path, summary.name);
        if (selectedPaths.has(child)) found = true;
        addNode(child, depth, summary);
      }
    }
    if (folder === undefined || !hasMore(folder)) return;
    rows.push({ kind: "more", path, depth });
    const missing = found ? undefined : [...selectedPaths].find((each) => parentOf(each) === path);
    if (missing !== undefined && folder.pages.length > 0) addNode(missing, depth);
  };

  const addNode = (path: string, depth: number, summary?: NodeSummary) => {
    const isOpen = open.has(path) && summary?.children !== 0;
    const name = nameOf(path);
    rows.push({ kind: "node", path, name, depth, open: isOpen, ...(summary && { summary }) });
    if (isOpen) addChildren(path, depth + 1);
  };

  addChildren("/", 1);
  return rows;
}
