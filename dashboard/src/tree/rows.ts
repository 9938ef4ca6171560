import { childOf, hasMore, nameOf, parentOf, type NodeLine, type Shown } from "./folders";

/** A row of the tree view. */
export type Row =
  | {
      readonly kind: "node";
      readonly path: string;
      readonly name: string;
      readonly depth: number;
      readonly open: boolean;
      /** Undefined for a node that was selected by path before its page was loaded. */
      readonly line?: NodeLine;
    }
  /** A placeholder for the children of `path` that are not loaded yet. */
  | { readonly kind: "more"; readonly path: string; readonly depth: number };

/** Flattens the expanded nodes into rows. The selected node is always included. */
export function rowsOf({ open, folders }: Shown, selected: string): Row[] {
  const rows: Row[] = [];
  const onTheWay = new Set<string>();
  for (let path = selected; path !== "/"; path = parentOf(path)) onTheWay.add(path);

  const add = (path: string, depth: number) => {
    const folder = folders.get(path);
    let found = false;
    for (const { children } of folder?.pages ?? []) {
      for (const line of children) {
        const child = childOf(path, line.name);
        if (onTheWay.has(child)) found = true;
        node(child, depth, line);
      }
    }
    if (folder === undefined || !hasMore(folder)) return;
    rows.push({ kind: "more", path, depth });
    const missing = found ? undefined : [...onTheWay].find((each) => parentOf(each) === path);
    if (missing !== undefined && folder.pages.length > 0) node(missing, depth);
  };

  const node = (path: string, depth: number, line?: NodeLine) => {
    const isOpen = open.has(path) && line?.children !== 0;
    const name = nameOf(path);
    rows.push({ kind: "node", path, name, depth, open: isOpen, ...(line && { line }) });
    if (isOpen) add(path, depth + 1);
  };

  add("/", 1);
  return rows;
}
