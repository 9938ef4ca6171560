import { useSyncExternalStore } from "react";
import type { Schemas } from "../../api/http";
import type { ItemId } from "../../api/items";
import { NO_CONTENT, type Content } from "./content";

/** A cell of an application's values. An empty profile means that none is requested. */
export interface CellId {
  readonly app: string;
  readonly profile: string;
  readonly key: string;
}

/** Sets one property of an item or, without a value, removes it. */
export interface ValueEdit {
  readonly cell: CellId;
  /** The key as written in the item, such as `%prod.port`. */
  readonly key: string;
  /** The profiles of the item's document, or `*` for the one without any. */
  readonly document: string;
  readonly value: string | undefined;
}

/** The unpublished edits of one item. */
export interface Draft {
  readonly item: string;
  /** The published content when editing began, or at the last merge. It may lack the text. */
  readonly base: Content;
  /** The whole new text, if the file was edited. */
  readonly text?: string;
  readonly contentType?: string;
  /** These apply on top of the text. */
  readonly values: readonly ValueEdit[];
  /** The oldest revision on which a value was edited. A merge of the text does not advance it. */
  readonly valuesRevision?: number;
  /** The other fields of the change, such as a deletion or labels. */
  readonly fields?: Omit<Schemas["ProposedChange"], "item">;
  /** False for a secret, and for a new file, which may be published as one. */
  readonly mayStore: boolean;
}

export type TextDraft = Draft & { readonly text: string; readonly contentType: string };

/** The change request that a pending change replaces. */
export interface Correction {
  readonly number: number;
  readonly version: number;
  readonly isOpen: boolean;
  readonly rollout: Schemas["PlannedRollout"] | undefined;
}

/** Everything that the user has edited in one namespace and not yet published. */
export interface PendingChange {
  readonly namespace: string;
  readonly drafts: readonly Draft[];
  readonly message: string;
  /** The items that belonged to the change, but whose content may be secret and was not kept. */
  readonly omitted: readonly string[];
  readonly corrects?: Correction;
  /** Changes with every edit of a draft. */
  readonly version: number;
}

interface Saved {
  readonly owner?: string;
  readonly changes?: readonly PendingChange[];
}

const STORAGE_KEY = "muster.pending";

export function hasText(draft: Draft | undefined): draft is TextDraft {
  return draft?.text !== undefined;
}

export function isSameCell(one: CellId, other: CellId): boolean {
  return one.app === other.app && one.profile === other.profile && one.key === other.key;
}

/** Whether a key depends on a position in a list, as `servers[1].port` does. */
export function isListElement(key: string): boolean {
  return /\[\d+]/.test(key);
}

function isEmpty({ text, values, fields }: Draft): boolean {
  return text === undefined && values.length === 0 && fields === undefined;
}

function editsOf({ item, text, contentType, values, fields }: Draft): string {
  return JSON.stringify([item, text, contentType, values, fields]);
}

/** Returns whether one of the draft's edits was made before the item got this revision. */
export function isOutdated({ base, values, valuesRevision }: Draft, revision: number): boolean {
  return base.revision !== revision || (values.length > 0 && valuesRevision !== revision);
}

/**
 * Returns the edits that cannot be kept for an item's newer revision. An element may have been added
 * to their list, so that their keys belong to other elements now.
 */
export function conflictsOf({ values, valuesRevision }: Draft, revision: number): ValueEdit[] {
  return valuesRevision === revision ? [] : values.filter(({ key }) => isListElement(key));
}

/**
 * Holds the pending change of each namespace. They survive navigation and reloads, but not closing
 * the tab, so the browser warns before unloading. A draft that may hold a secret stays in memory, so
 * a reload discards it.
 */
export class PendingChanges {
  private changes: readonly PendingChange[] = [];
  private user: string | undefined;
  private reviewed: string | undefined;
  private readonly listeners = new Set<() => void>();
  private versions = 0;

  readonly all = (): readonly PendingChange[] => this.changes;

  /** Returns the user to whom the changes belong. */
  readonly owner = (): string | undefined => this.user;

  /** Records the current user, and discards the changes of a different one. */
  setOwner(user: string, storage: Storage): void {
    if (this.user !== undefined && this.user !== user) this.clear(storage);
    this.user = user;
    this.notifyListeners();
  }

  /** Returns the namespace whose pending change the dialog shows. */
  readonly inReview = (): string | undefined => this.reviewed;

  get(namespace: string): PendingChange | undefined {
    return this.changes.find((change) => change.namespace === namespace);
  }

  draft({ namespace, name }: ItemId): Draft | undefined {
    return this.get(namespace)?.drafts.find(({ item }) => item === name);
  }

  /** Sets an item's text. A text that equals the base is no edit. */
  writeText(id: ItemId, base: Content, text: string, contentType: string): void {
    const before = this.draft(id);
    const isPublished = base.revision > 0 && text === base.text && contentType === base.contentType;
    const isPlain = hasText(before) || base.isPlain === true;
    // A new text replaces a deletion or a binary content, and keeps the metadata.
    const fields = before?.fields && {
      ...before.fields,
      delete: undefined,
      contentBase64: undefined,
    };
    this.put(id, {
      item: id.name,
      base,
      ...(!isPublished && { text, contentType }),
      values: before?.values ?? [],
      valuesRevision: before?.valuesRevision,
      fields: Object.values(fields ?? {}).some((each) => each !== undefined) ? fields : undefined,
      mayStore: isPlain && before?.mayStore !== false,
    });
  }

  /**
   * Sets a value. It replaces an earlier edit of the same cell, or of the same definition.
   *
   * @param revision the item's revision that the user saw; 0 creates the item
   */
  writeValue(id: ItemId, revision: number, edit: ValueEdit, isSecret: boolean): void {
    this.undoValue(id.namespace, edit.cell);
    const before = this.draft(id);
    const others = before?.values.filter(
      ({ key, document }) => key !== edit.key || document !== edit.document,
    );
    this.put(id, {
      item: id.name,
      base: { ...NO_CONTENT, text: undefined, revision },
      ...before,
      ...(before?.fields?.delete && { fields: undefined }),
      values: [...(others ?? []), edit],
      valuesRevision: others?.length
        ? Math.min(before?.valuesRevision ?? revision, revision)
        : revision,
      mayStore: !isSecret && before?.mayStore !== false,
    });
  }

  undoValue(namespace: string, cell: CellId): void {
    for (const { item, values } of this.get(namespace)?.drafts ?? []) {
      const others = values.filter((edit) => !isSameCell(edit.cell, cell));
      if (others.length < values.length) this.update({ namespace, name: item }, { values: others });
    }
  }

  /** Updates an existing draft. */
  update(id: ItemId, fields: Partial<Omit<Draft, "item">>): void {
    const before = this.draft(id);
    if (before !== undefined) this.put(id, { ...before, ...fields });
  }

  discardDraft(id: ItemId): void {
    this.put(id, undefined);
  }

  setMessage(namespace: string, message: string): void {
    const before = this.get(namespace);
    if (before !== undefined) this.set(namespace, { ...before, message });
  }

  /** Sets the whole pending change of a namespace. */
  replace(change: Omit<PendingChange, "version">): void {
    this.set(change.namespace, { ...change, version: ++this.versions });
  }

  discard(namespace: string): void {
    this.set(namespace, undefined);
  }

  /** Discards a change that was submitted, except for the drafts that were edited since. */
  discardSubmitted({ namespace, drafts }: PendingChange): void {
    const submitted = new Set(drafts.map(editsOf));
    const later = this.get(namespace)?.drafts.filter((draft) => !submitted.has(editsOf(draft)));
    if (later?.length) this.replace({ namespace, drafts: later, message: "", omitted: [] });
    else this.discard(namespace);
  }

  /** Opens the dialog for a namespace's pending change, or closes it. */
  review(namespace: string | undefined): void {
    this.reviewed = namespace !== undefined && this.get(namespace) ? namespace : undefined;
    this.notifyListeners();
  }

  /** Discards all pending changes, including the saved ones. */
  clear(storage: Storage): void {
    for (const { namespace } of this.changes) this.discard(namespace);
    this.save(storage);
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  /** Saves the drafts of plain items for the next page load in this tab, and names the others. */
  save(storage: Storage): void {
    storage.removeItem(STORAGE_KEY);
    const changes = this.changes.map((change) => ({
      ...change,
      drafts: change.drafts.filter(({ mayStore }) => mayStore),
      omitted: [
        ...change.omitted,
        ...change.drafts.filter(({ mayStore }) => !mayStore).map(({ item }) => item),
      ],
    }));
    const saved: Saved = { owner: this.user, changes };
    if (changes.length > 0) storage.setItem(STORAGE_KEY, JSON.stringify(saved));
  }

  /** Moves the changes that the previous page load saved into memory. */
  restore(storage: Storage): void {
    const { owner, changes = [] } = JSON.parse(storage.getItem(STORAGE_KEY) ?? "{}") as Saved;
    storage.removeItem(STORAGE_KEY);
    this.user = owner;
    for (const change of changes) this.replace(change);
  }

  private put({ namespace, name }: ItemId, draft: Draft | undefined): void {
    const before = this.get(namespace) ?? { namespace, drafts: [], message: "", omitted: [] };
    const drafts = before.drafts.filter(({ item }) => item !== name);
    if (draft !== undefined && !isEmpty(draft)) drafts.push(draft);
    drafts.sort((one, other) => (one.item < other.item ? -1 : 1));
    const omitted = before.omitted.filter((item) => item !== name);
    // A correction outlasts its last draft, because the user may go on to edit another file.
    if (drafts.length + omitted.length === 0 && !("corrects" in before)) this.discard(namespace);
    else this.replace({ ...before, drafts, omitted });
  }

  private set(namespace: string, change: PendingChange | undefined): void {
    const others = this.changes.filter((each) => each.namespace !== namespace);
    this.changes = change === undefined ? others : [...others, change];
    if (change === undefined && this.reviewed === namespace) this.reviewed = undefined;
    this.notifyListeners();
  }

  private notifyListeners(): void {
    if (this.changes.length > 0) window.addEventListener("beforeunload", warn);
    else window.removeEventListener("beforeunload", warn);
    for (const listener of this.listeners) listener();
  }
}

function warn(event: BeforeUnloadEvent): void {
  event.preventDefault();
}

export const PENDING = new PendingChanges();
PENDING.restore(sessionStorage);
window.addEventListener("pagehide", () => PENDING.save(sessionStorage));

export function usePendingChange(namespace: string): PendingChange | undefined {
  return useSyncExternalStore(PENDING.subscribe, () => PENDING.get(namespace));
}

export function useDraft(id: ItemId): Draft | undefined {
  return useSyncExternalStore(PENDING.subscribe, () => PENDING.draft(id));
}
