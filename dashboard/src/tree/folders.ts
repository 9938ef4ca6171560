import { ApiProblem, type Schemas } from "../api/http";
import type { TreeEvent } from "../api/live";

export type NodeSummary = Schemas["NodeSummary"];
type NodeChildren = Schemas["NodeChildren"];

/** One page of a node's children. */
interface Page {
  /** Undefined for the first page. */
  readonly cursor: string | undefined;
  readonly children: readonly NodeSummary[];
  /** The last name in the page's range, even if that child has since been deleted. */
  readonly end: string;
  readonly next: string | undefined;
}

export interface Folder {
  readonly pages: readonly Page[];
  readonly loading: boolean;
  readonly problem?: ApiProblem;
}

/** The expanded nodes and their loaded children. */
export interface TreeState {
  readonly open: ReadonlySet<string>;
  readonly folders: ReadonlyMap<string, Folder>;
}

const EMPTY: Folder = { pages: [], loading: false };
const THROTTLE_MILLIS = 1_000;

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

export function childOf(path: string, name: string): string {
  return path === "/" ? `/${name}` : `${path}/${name}`;
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Checks whether a folder has children that are not loaded yet. */
export function hasMore(folder: Folder): boolean {
  return folder.pages.length === 0 || folder.pages.at(-1)?.next !== undefined;
}

/**
 * Loads the children of expanded nodes page by page. A change reloads only the affected page, so
 * one new child among 100,000 costs one request.
 */
export class Folders {
  private state: TreeState = { open: new Set(["/"]), folders: new Map() };
  private readonly listeners = new Set<() => void>();
  /** Names that changed since their pages were loaded, by folder. */
  private readonly stale = new Map<string, Set<string>>();
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly load: (path: string, cursor: string | undefined) => Promise<NodeChildren>,
  ) {}

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  readonly snapshot = (): TreeState => this.state;

  /** Expands a node's ancestors, and the node too if `itself` is set. */
  reveal(path: string, itself: boolean): void {
    const open = new Set(this.state.open);
    if (itself) open.add(path);
    for (let ancestor = path; ancestor !== "/";) {
      ancestor = parentOf(ancestor);
      open.add(ancestor);
    }
    this.setState({ ...this.state, open });
    for (const each of open) if (!this.state.folders.has(each)) void this.loadMore(each);
  }

  close(path: string): void {
    const open = new Set(this.state.open);
    open.delete(path);
    this.setState({ ...this.state, open });
  }

  /** Loads the next page of children, unless a load is in flight or all are loaded. */
  async loadMore(path: string): Promise<void> {
    const folder = this.state.folders.get(path) ?? EMPTY;
    if (folder.loading || !hasMore(folder)) return;
    await this.whileLoading(path, folder, async () => [
      ...folder.pages,
      await this.page(path, folder.pages.at(-1)?.next),
    ]);
  }

  /** Reloads the pages that the events affect, at once and then at most once per second. */
  applyEvents(events: readonly TreeEvent[]): void {
    for (const { path, kind } of events) {
      if (path === "/") continue;
      const parent = parentOf(path);
      this.markStale(parent, nameOf(path));
      // The parent's row shows its child count.
      if (kind !== "changed" && parent !== "/") this.markStale(parentOf(parent), nameOf(parent));
    }
    this.scheduleRefresh();
  }

  /** Reloads every page after events were missed. */
  reset(): void {
    this.reload(() => true);
  }

  /** Reloads the folders that failed to load, as they do during an outage. */
  retry(): void {
    this.reload(({ problem }) => problem !== undefined);
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private reload(isSelected: (folder: Folder) => boolean): void {
    for (const [path, folder] of this.state.folders) {
      if (!isSelected(folder)) continue;
      // This name belongs to the first page, even if that has never been loaded.
      this.markStale(path, "");
      for (const page of folder.pages) this.markStale(path, page.end);
    }
    this.scheduleRefresh();
  }

  private markStale(path: string, name: string): void {
    if (!this.state.folders.has(path)) return;
    const names = this.stale.get(path);
    if (names === undefined) this.stale.set(path, new Set([name]));
    else names.add(name);
  }

  private scheduleRefresh(): void {
    if (this.stale.size === 0 || this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.scheduleRefresh();
    }, THROTTLE_MILLIS);
    void this.refresh();
  }

  private async refresh(): Promise<void> {
    for (const [path, names] of [...this.stale]) {
      const folder = this.state.folders.get(path);
      if (folder?.loading) continue;
      this.stale.delete(path);
      if (folder !== undefined)
        await this.whileLoading(path, folder, () => this.reloadPages(path, folder, names));
    }
  }

  private async reloadPages(
    path: string,
    folder: Folder,
    names: ReadonlySet<string>,
  ): Promise<Page[]> {
    const old = folder.pages;
    const affected = new Set([...names].map((name) => pageOf(old, name)));
    const pages: Page[] = [];
    for (const [index, page] of old.entries()) {
      const last = index === old.length - 1;
      if (!affected.has(index)) pages.push(page);
      else if (last) pages.push(await this.page(path, page.cursor));
      else pages.push(await this.reloadRange(path, page));
    }
    return old.length === 0 ? [await this.page(path, undefined)] : pages;
  }

  private async page(path: string, cursor: string | undefined): Promise<Page> {
    const { children, next } = await this.load(path, cursor);
    return { cursor, children, end: children.at(-1)?.name ?? "", next };
  }

  /**
   * Reloads a page that is not the last. It keeps its name range, however many children are now in
   * it.
   */
  private async reloadRange(path: string, old: Page): Promise<Page> {
    const { end } = old;
    const children: NodeSummary[] = [];
    let cursor = old.cursor;
    do {
      const page = await this.load(path, cursor);
      children.push(...page.children.filter(({ name }) => name <= end));
      cursor = page.children.some(({ name }) => name > end) ? undefined : page.next;
    } while (cursor !== undefined);
    return { ...old, children };
  }

  private async whileLoading(
    path: string,
    folder: Folder,
    work: () => Promise<Page[]>,
  ): Promise<void> {
    this.put(path, { pages: folder.pages, loading: true });
    try {
      this.put(path, { pages: await work(), loading: false });
    } catch (failure) {
      if (!(failure instanceof ApiProblem)) throw failure;
      if (failure.code === "unknown-node") this.drop(path);
      else this.put(path, { pages: folder.pages, loading: false, problem: failure });
    }
  }

  private put(path: string, folder: Folder): void {
    this.setState({ ...this.state, folders: new Map(this.state.folders).set(path, folder) });
  }

  private drop(path: string): void {
    const folders = new Map(this.state.folders);
    folders.delete(path);
    const open = new Set(this.state.open);
    open.delete(path);
    this.setState({ open, folders });
  }

  private setState(next: TreeState): void {
    this.state = next;
    for (const listener of this.listeners) listener();
  }
}

/**
 * Returns the index of the page whose range includes the name, or -1 if it is beyond the loaded
 * pages.
 */
function pageOf(pages: readonly Page[], name: string): number {
  const index = pages.findIndex((page) => name <= page.end);
  if (index >= 0) return index;
  return pages.at(-1)?.next === undefined ? pages.length - 1 : -1;
}
