import { ApiProblem, type Schemas } from "../api/http";
import type { TreeEvent } from "../api/live";

export type NodeLine = Schemas["NodeSummary"];
type NodeChildren = Schemas["NodeChildren"];

/** Some children in a row, as one request answered them. */
interface Page {
  /** Where the page begins; nothing for the first. */
  readonly cursor: string | undefined;
  readonly children: readonly NodeLine[];
  /** The last name that belongs to it, whether or not that child is still there. */
  readonly end: string;
  readonly next: string | undefined;
}

export interface Folder {
  readonly pages: readonly Page[];
  readonly loading: boolean;
  readonly problem?: ApiProblem;
}

/** What the tree shows: which nodes are open, and those of their children that were loaded. */
export interface Shown {
  readonly open: ReadonlySet<string>;
  readonly folders: ReadonlyMap<string, Folder>;
}

const EMPTY: Folder = { pages: [], loading: false };
const PAUSE_MILLIS = 1_000;

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

export function childOf(path: string, name: string): string {
  return path === "/" ? `/${name}` : `${path}/${name}`;
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Whether there are children that were not loaded yet. */
export function hasMore(folder: Folder): boolean {
  return folder.pages.length === 0 || folder.pages.at(-1)?.next !== undefined;
}

/**
 * The children of open nodes, loaded page by page as somebody looks at them. What changes is
 * loaded again by pages, too: one new child among 100,000 costs one request.
 */
export class Folders {
  private shown: Shown = { open: new Set(["/"]), folders: new Map() };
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

  readonly snapshot = (): Shown => this.shown;

  /** Opens all that is above a node, and with `itself` the node, too. */
  reveal(path: string, itself: boolean): void {
    const open = new Set(this.shown.open);
    if (itself) open.add(path);
    for (let above = path; above !== "/";) {
      above = parentOf(above);
      open.add(above);
    }
    this.become({ ...this.shown, open });
    for (const each of open) if (!this.shown.folders.has(each)) void this.more(each);
  }

  close(path: string): void {
    const open = new Set(this.shown.open);
    open.delete(path);
    this.become({ ...this.shown, open });
  }

  /** Loads the next children of a node; nothing happens if that is being done, or they are all there. */
  async more(path: string): Promise<void> {
    const folder = this.shown.folders.get(path) ?? EMPTY;
    if (folder.loading || !hasMore(folder)) return;
    await this.busy(path, folder, async () => [
      ...folder.pages,
      await this.page(path, folder.pages.at(-1)?.next),
    ]);
  }

  /** Has what these events concern loaded again: at once, then after a pause. */
  changed(events: readonly TreeEvent[]): void {
    for (const { path, kind } of events) {
      if (path === "/") continue;
      const parent = parentOf(path);
      this.touch(parent, nameOf(path));
      // A line tells how many children there are.
      if (kind !== "changed" && parent !== "/") this.touch(parentOf(parent), nameOf(parent));
    }
    this.plan();
  }

  /** Nobody knows what changed: all is loaded again. */
  reset(): void {
    for (const [path, { pages }] of this.shown.folders) {
      for (const page of pages) this.touch(path, page.end);
    }
    this.plan();
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private touch(path: string, name: string): void {
    if (!this.shown.folders.has(path)) return;
    const names = this.stale.get(path);
    if (names === undefined) this.stale.set(path, new Set([name]));
    else names.add(name);
  }

  private plan(): void {
    if (this.stale.size === 0 || this.timer !== undefined) return;
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.plan();
    }, PAUSE_MILLIS);
    void this.refresh();
  }

  private async refresh(): Promise<void> {
    for (const [path, names] of [...this.stale]) {
      const folder = this.shown.folders.get(path);
      if (folder?.loading) continue;
      this.stale.delete(path);
      if (folder !== undefined)
        await this.busy(path, folder, () => this.again(path, folder, names));
    }
  }

  private async again(path: string, folder: Folder, names: ReadonlySet<string>): Promise<Page[]> {
    const old = folder.pages;
    const concerned = new Set([...names].map((name) => pageOf(old, name)));
    const pages: Page[] = [];
    for (const [index, page] of old.entries()) {
      const last = index === old.length - 1;
      if (!concerned.has(index)) pages.push(page);
      else if (last) pages.push(await this.page(path, page.cursor));
      else pages.push(await this.pageUntil(path, page));
    }
    return old.length === 0 ? [await this.page(path, undefined)] : pages;
  }

  private async page(path: string, cursor: string | undefined): Promise<Page> {
    const { children, next } = await this.load(path, cursor);
    return { cursor, children, end: children.at(-1)?.name ?? "", next };
  }

  /** Loads a page anew that others follow: it ends where it ended, whatever came or went in it. */
  private async pageUntil(path: string, old: Page): Promise<Page> {
    const { end } = old;
    const children: NodeLine[] = [];
    let cursor = old.cursor;
    do {
      const page = await this.load(path, cursor);
      children.push(...page.children.filter(({ name }) => name <= end));
      cursor = page.children.some(({ name }) => name > end) ? undefined : page.next;
    } while (cursor !== undefined);
    return { ...old, children };
  }

  private async busy(path: string, folder: Folder, work: () => Promise<Page[]>): Promise<void> {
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
    this.become({ ...this.shown, folders: new Map(this.shown.folders).set(path, folder) });
  }

  private drop(path: string): void {
    const folders = new Map(this.shown.folders);
    folders.delete(path);
    const open = new Set(this.shown.open);
    open.delete(path);
    this.become({ open, folders });
  }

  private become(next: Shown): void {
    this.shown = next;
    for (const listener of this.listeners) listener();
  }
}

/** Which page a name is on, or would be; none if it comes after all that was loaded. */
function pageOf(pages: readonly Page[], name: string): number {
  const index = pages.findIndex((page) => name <= page.end);
  if (index >= 0) return index;
  return pages.at(-1)?.next === undefined ? pages.length - 1 : -1;
}
