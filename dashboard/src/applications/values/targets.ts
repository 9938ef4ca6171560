import { isListElement } from "../../ui/pending/store";
import type { Configuration, Keys } from "./api";

/** A place where a property can be written. */
export interface Target {
  /** `origin` edits the current definition; `override` adds one to the application's own item. */
  readonly kind: "origin" | "override";
  readonly item: string;
  /** The key as written in the item, such as `%prod.port`. */
  readonly key: string;
  /** The profiles of the item's document, or `*` for the one without any. */
  readonly document: string;
  /** The line of an origin, for display only. */
  readonly line?: number;
  /** The revision that the edit is based on; 0 creates the item. */
  readonly revision: number;
  /** Whether the edit may affect other applications or profiles. If so, it is never preselected. */
  readonly isShared: boolean;
  /** The other applications and profiles that are known to use this definition. */
  readonly alsoChanges: NonNullable<Keys["affected"]>;
}

/** A key in the configuration of an application and profile. */
export interface Cell {
  readonly configuration: Pick<Configuration, "app" | "layers" | "ignored" | "properties">;
  readonly profile: string;
  readonly key: string;
}

const EDITABLE = /\.(properties|ya?ml|json)$/i;
const UNCONDITIONAL = "*";

/** Whether the item is the application's own file for exactly this profile. */
function isNamedFor(item: string, app: string, profile: string): boolean {
  const stem = item.slice(0, item.lastIndexOf("."));
  return [app, `${app}/application`, `${app}/${app}`].some(
    (base) => stem === (profile ? `${base}-${profile}` : base),
  );
}

/** Returns the profile's file beside an application's base file, or undefined for any other item. */
export function profileFileOf(base: string, app: string, profile: string): string | undefined {
  return isNamedFor(base, app, "") && EDITABLE.test(base)
    ? base.replace(EDITABLE, (extension) => `-${profile}${extension}`)
    : undefined;
}

/** Names a new file in the format of the application's base file, or else of the shared one. */
function newFileOf(
  { configuration: { app, layers }, profile }: Cell,
  mayPublish: (item: string) => boolean,
): string {
  const items = layers.map(({ item }) => item).filter((item) => EDITABLE.test(item));
  const base = items.findLast((item) => isNamedFor(item, app, ""));
  const beside = base && profile && profileFileOf(base, app, profile);
  if (beside && mayPublish(beside)) return beside;
  const extension = EDITABLE.exec(base ?? items[0] ?? "")?.[0] ?? ".yaml";
  return `${app}/application${profile && `-${profile}`}${extension}`;
}

/** The current definition of the key, if any. `usage` is undefined if the key search failed. */
export function originOf(
  { configuration, profile, key }: Cell,
  usage: Keys | undefined,
): Target | undefined {
  const { app, properties } = configuration;
  const property = properties.find((each) => each.key === key);
  if (property === undefined) return undefined;
  const { item, line, document, revision, writtenKey = key } = property;
  const users = usage?.affected?.filter((each) => each.item === item && each.line === line) ?? [];
  // A value without a profile is meant for every profile that does not override it.
  const alsoChanges = users.filter(
    (each) => each.app !== app || (profile !== "" && each.profile !== profile),
  );
  // The base file applies to every profile, also to one that no search knows. So its definition must
  // name exactly this profile, and have no other user.
  const namedProfile = /^%([^.]+)\./.exec(writtenKey)?.[1] ?? document;
  const isOwn = isNamedFor(item, app, "")
    ? namedProfile === (profile || UNCONDITIONAL) &&
      (profile === "" || (usage?.truncated === false && users.length === 1))
    : isNamedFor(item, app, profile);
  return {
    kind: "origin",
    item,
    key: writtenKey,
    line,
    document,
    revision,
    isShared: !isOwn || alsoChanges.length > 0,
    alsoChanges,
  };
}

/**
 * Returns the name of the item's document for this profile, skipping documents with a further
 * activation condition. Returns undefined if none is known.
 */
function documentIn(
  item: string,
  { configuration: { layers, ignored, properties }, profile }: Cell,
): string | undefined {
  const why = layers.find((layer) => layer.item === item)?.why;
  if (why !== (profile ? `profile ${profile}` : "application")) return undefined;
  const known = properties.filter((each) => each.item === item).map(({ document }) => document);
  const isUsed = properties.some(({ overrides }) => overrides.some((each) => each.item === item));
  if (known.length === 0 && !isUsed && ignored.some((each) => each.item === item)) return undefined;
  return known.includes(profile) ? profile : UNCONDITIONAL;
}

/** Where to define the key for this application and profile alone, or why that is not possible. */
export function overrideOf(cell: Cell, mayPublish: (item: string) => boolean): Target | string {
  const { configuration, profile, key } = cell;
  const { app, layers, ignored, properties } = configuration;
  const originItem = properties.find((each) => each.key === key)?.item;
  const origin = layers.find(({ item }) => item === originItem);
  if (origin?.secret) return "An override would store the secret in plain text.";
  if (isListElement(key)) return "Overriding one element would replace the whole list.";
  const originProfile = /^profile (.+)/.exec(origin?.why ?? "")?.[1] ?? profile;
  if (originProfile !== profile && originItem?.includes(`-${originProfile}.`)) {
    return `The active profile ${originProfile} can take precedence over an override.`;
  }
  const own = layers.findLast(
    ({ item, secret }) =>
      isNamedFor(item, app, profile) && EDITABLE.test(item) && !secret && documentIn(item, cell),
  );
  const item = own?.item ?? newFileOf(cell, mayPublish);
  if (own === undefined && [...layers, ...ignored].some((each) => each.item === item)) {
    return `Open ${item} to add an override.`;
  }
  return {
    kind: "override",
    item,
    key,
    document: (own && documentIn(item, cell)) ?? UNCONDITIONAL,
    revision: own?.revision ?? 0,
    isShared: false,
    alsoChanges: [],
  };
}
