import type { Story } from "./stories";

export interface Filter {
  readonly branch: string;
  readonly namespace: string;
  readonly text: string;
}

/** The displayed entries, newest first. */
export interface Shown {
  readonly stories: readonly Story[];
  readonly paused: boolean;
  /** The number of matching entries received since the pause. */
  readonly meanwhile: number;
}

/** How many entries are retained for refiltering. */
const KEPT_MAX = 10_000;
/**
 * Matching entries are retained separately, so that a flood of other events does not evict them.
 */
const FOUND_MAX = 2_000;

export function matches(story: Story, { branch, namespace, text }: Filter): boolean {
  return (
    (branch === "" || story.branch === branch) &&
    (namespace === "" || story.namespace === namespace) &&
    (text === "" || `${story.subject} ${story.deed}`.toLowerCase().includes(text.toLowerCase()))
  );
}

/** A bounded, filtered buffer of recent entries, for `useSyncExternalStore`. */
export class Tail {
  private kept: readonly Story[] = [];
  private found: readonly Story[] = [];
  private filter: Filter = { branch: "", namespace: "", text: "" };
  private current: Shown = { stories: [], paused: false, meanwhile: 0 };
  private readonly listeners = new Set<() => void>();

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  readonly shown = (): Shown => this.current;

  /** Appends entries in order, skipping revisions that the tail already has. */
  add(stories: readonly Story[]): void {
    const newest = this.kept.at(-1)?.revision ?? 0;
    const more = stories.filter(({ revision }) => revision > newest);
    if (more.length === 0) return;
    this.kept = [...this.kept, ...more].slice(-KEPT_MAX);
    const found = more.filter((story) => matches(story, this.filter));
    this.found = [...this.found, ...found].slice(-FOUND_MAX);
    if (this.current.paused) {
      if (found.length === 0) return;
      this.become({ ...this.current, meanwhile: this.current.meanwhile + found.length });
    } else this.show();
  }

  /** Prepends entries that are older than all retained ones. */
  precede(stories: readonly Story[]): void {
    const oldest = this.kept[0]?.revision ?? Infinity;
    const before = stories.filter(({ revision }) => revision < oldest);
    this.kept = [...before, ...this.kept].slice(-KEPT_MAX);
    this.narrow(this.filter);
  }

  narrow(filter: Filter): void {
    this.filter = filter;
    this.found = this.kept.filter((story) => matches(story, filter)).slice(-FOUND_MAX);
    this.show(this.current.paused);
  }

  pause(): void {
    if (!this.current.paused) this.become({ ...this.current, paused: true, meanwhile: 0 });
  }

  resume(): void {
    if (this.current.paused) this.show();
  }

  forget(): void {
    this.kept = [];
    this.found = [];
  }

  private show(paused = false): void {
    this.become({ stories: this.found.toReversed(), paused, meanwhile: 0 });
  }

  private become(next: Shown): void {
    this.current = next;
    for (const listener of this.listeners) listener();
  }
}
