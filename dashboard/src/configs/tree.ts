import type { Child, Folder } from "./api";
import { joinPath } from "./names";

export type TreeRow =
  | {
      readonly kind: "node";
      readonly path: string;
      readonly depth: number;
      readonly child: Child;
      readonly isItem: boolean;
      readonly isFolder: boolean;
      readonly isOpen: boolean;
    }
  /** A placeholder for a folder that is partly loaded or still loading. */
  | { readonly kind: "more" | "loading"; readonly path: string; readonly depth: number };

/** Flattens a folder into rows. `folders` has an entry for each expanded folder. */
export function rowsOf(
  folder: string,
  folders: ReadonlyMap<string, Folder | undefined>,
  depth = 0,
): TreeRow[] {
  const found = folders.get(folder);
  if (found === undefined) return [{ kind: "loading", path: folder, depth }];
  const rows = found.children.flatMap((child): TreeRow[] => {
    const path = joinPath(folder, child.name);
    const isFolder = child.children > 0;
    const isOpen = isFolder && folders.has(path);
    const isItem = !isFolder || child.bytes > 0;
    const row: TreeRow = { kind: "node", path, depth, child, isItem, isFolder, isOpen };
    return isOpen ? [row, ...rowsOf(path, folders, depth + 1)] : [row];
  });
  return found.complete ? rows : [...rows, { kind: "more", path: folder, depth }];
}
