import { useSyncExternalStore } from "react";
import type { Schemas } from "../../api/http";
import type { Content } from "./content";

/** A validation error. `item` is set if an existing item violates a new schema. */
export type Problem = Schemas["ValidationError"] & { readonly item?: string };

/** An unpublished edit of an item. */
export interface Draft {
  readonly text: string;
  readonly contentType: string;
  /** The published content when editing began, or at the last merge. */
  readonly base: Content;
  readonly message: string;
  /** False for a secret, and for a new item, which may be published as one. */
  readonly mayStore: boolean;
  /** Changes with every edit. */
  readonly version: number;
  /** The validation errors with which the server rejected this text. */
  readonly refused?: readonly Problem[];
}

/** Checks whether a draft equals the published content. */
export function equalsPublished(
  draft: Pick<Draft, "text" | "contentType">,
  published: Content,
): boolean {
  return (
    published.revision > 0 &&
    draft.text === published.text &&
    draft.contentType === published.contentType
  );
}

const STORAGE_KEY = "muster.drafts";

/**
 * Holds unpublished drafts. They survive navigation and reloads, but not closing the tab, so the
 * browser warns before unloading. A draft that may hold a secret stays in memory, so a reload
 * discards it.
 */
export class Drafts {
  private readonly drafts = new Map<string, Draft>();
  private readonly listeners = new Set<() => void>();
  private versions = 0;

  get(key: string): Draft | undefined {
    return this.drafts.get(key);
  }

  /** Stores a draft, or drops it if the text equals the base. */
  write(key: string, base: Content, text: string, contentType: string): void {
    const before = this.drafts.get(key);
    if (equalsPublished({ text, contentType }, base)) {
      this.drop(key);
      return;
    }
    const message = before?.message ?? "";
    const mayStore = before ? before.mayStore : base.isPlain === true;
    this.put(key, { text, contentType, base, message, mayStore, version: ++this.versions });
  }

  /** Updates an existing draft, except for its content. */
  update(key: string, fields: Partial<Pick<Draft, "message" | "refused" | "mayStore">>): void {
    const before = this.drafts.get(key);
    if (before !== undefined) this.put(key, { ...before, ...fields });
  }

  drop(key: string): void {
    this.drafts.delete(key);
    this.notifyListeners();
  }

  /** Discards all drafts, including the saved ones. */
  clear(storage: Storage): void {
    this.drafts.clear();
    this.save(storage);
    this.notifyListeners();
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  /** Saves the drafts of plain items for the next page load in this tab. */
  save(storage: Storage): void {
    storage.removeItem(STORAGE_KEY);
    const plain = [...this.drafts].filter(([, draft]) => draft.mayStore);
    if (plain.length > 0) storage.setItem(STORAGE_KEY, JSON.stringify(plain));
  }

  /** Moves the drafts that the previous page load saved into memory. */
  restore(storage: Storage): void {
    const saved = JSON.parse(storage.getItem(STORAGE_KEY) ?? "[]") as [string, Draft][];
    storage.removeItem(STORAGE_KEY);
    for (const [key, draft] of saved) this.put(key, { ...draft, version: ++this.versions });
  }

  private put(key: string, draft: Draft): void {
    this.drafts.set(key, draft);
    this.notifyListeners();
  }

  private notifyListeners(): void {
    if (this.drafts.size > 0) window.addEventListener("beforeunload", warn);
    else window.removeEventListener("beforeunload", warn);
    for (const listener of this.listeners) listener();
  }
}

function warn(event: BeforeUnloadEvent): void {
  event.preventDefault();
}

export const DRAFTS = new Drafts();
DRAFTS.restore(sessionStorage);
window.addEventListener("pagehide", () => DRAFTS.save(sessionStorage));

export function useDraft(key: string): Draft | undefined {
  return useSyncExternalStore(DRAFTS.subscribe, () => DRAFTS.get(key));
}
