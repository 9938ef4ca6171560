import type { TailEntry } from "./entries";

export interface Filter {
  readonly branch: string;
  readonly namespace: string;
  readonly text: string;
}

/** The displayed entries, newest first. */
export interface TailView {
  readonly entries: readonly TailEntry[];
  readonly paused: boolean;
  /** The number of matching entries received since the pause. */
  readonly newCount: number;
}

/** How many entries are retained for refiltering. */
const RETAINED_MAX = 10_000;
/**
 * Matching entries are retained separately, so that a flood of other events does not evict them.
 */
const MATCHING_MAX = 2_000;

export function matches(entry: TailEntry, { branch, namespace, text }: Filter): boolean {
  return (
    (branch === "" || entry.branch === branch) &&
    (namespace === "" || entry.namespace === namespace) &&
    (text === "" || `${entry.subject} ${entry.action}`.toLowerCase().includes(text.toLowerCase()))
  );
}

/** A bounded, filtered buffer of recent entries, for `useSyncExternalStore`. */
export class Tail {
  private retained: readonly TailEntry[] = [];
  private matching: readonly TailEntry[] = [];
  private filter: Filter = { branch: "", namespace: "", text: "" };
  private current: TailView = { entries: [], paused: false, newCount: 0 };
  private readonly listeners = new Set<() => void>();

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  readonly snapshot = (): TailView => this.current;

  /** Appends entries in order, skipping revisions that the tail already has. */
  add(entries: readonly TailEntry[]): void {
    const newest = this.retained.at(-1)?.revision ?? 0;
    const added = entries.filter(({ revision }) => revision > newest);
    if (added.length === 0) return;
    this.retained = [...this.retained, ...added].slice(-RETAINED_MAX);
    const matching = added.filter((entry) => matches(entry, this.filter));
    this.matching = [...this.matching, ...matching].slice(-MATCHING_MAX);
    if (this.current.paused) {
      if (matching.length === 0) return;
      this.setState({ ...this.current, newCount: this.current.newCount + matching.length });
    } else this.show();
  }

  /** Prepends entries that are older than all retained ones. */
  prepend(entries: readonly TailEntry[]): void {
    const oldest = this.retained[0]?.revision ?? Infinity;
    const before = entries.filter(({ revision }) => revision < oldest);
    this.retained = [...before, ...this.retained].slice(-RETAINED_MAX);
    this.setFilter(this.filter);
  }

  setFilter(filter: Filter): void {
    this.filter = filter;
    this.matching = this.retained.filter((entry) => matches(entry, filter)).slice(-MATCHING_MAX);
    this.show(this.current.paused);
  }

  pause(): void {
    if (!this.current.paused) this.setState({ ...this.current, paused: true, newCount: 0 });
  }

  resume(): void {
    if (this.current.paused) this.show();
  }

  clear(): void {
    this.retained = [];
    this.matching = [];
  }

  private show(paused = false): void {
    this.setState({ entries: this.matching.toReversed(), paused, newCount: 0 });
  }

  private setState(next: TailView): void {
    this.current = next;
    for (const listener of this.listeners) listener();
  }
}
