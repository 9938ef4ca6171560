import { usePendingPlan } from "../../ui/pending/api";
import { usePendingChange, type ValueEdit } from "../../ui/pending/store";
import type { ValueColumn } from "./api";
import { MASK } from "./SecretValue";

/** What a cell holds once the pending change is published. */
export interface PendingValue {
  /** Undefined if the key is removed. */
  readonly text: string | undefined;
  /** Present if the user has edited this very cell. */
  readonly edit?: ValueEdit;
}

/** The plan's name for a client without a profile. */
const NO_PROFILE = "default";

/**
 * Returns the pending values of a namespace's columns by key. The edited cells are known at once.
 * The server's plan adds the effects of edited files, references and shared definitions.
 */
export function usePendingValues(namespace: string) {
  const change = usePendingChange(namespace);
  const plan = usePendingPlan(change).data?.transfer;
  return (column: ValueColumn): ReadonlyMap<string, PendingValue> => {
    const values = new Map<string, PendingValue>();
    if (column.namespace !== namespace || column.labels !== "") return values;
    for (const { name, profiles, labels, keys } of plan?.applications ?? []) {
      const isColumn = name === column.app && profiles.includes(column.profile || NO_PROFILE);
      if (!isColumn || Object.keys(labels).length > 0) continue;
      for (const { key, after } of keys) values.set(key, { text: after });
    }
    const secrets = new Set(column.properties.filter(({ secret }) => secret).map(({ key }) => key));
    for (const edit of change?.drafts.flatMap((draft) => draft.values) ?? []) {
      const { app, profile, key } = edit.cell;
      if (app !== column.app || profile !== column.profile) continue;
      values.set(key, { text: edit.value, ...values.get(key), edit });
    }
    // The plan treats secrets as empty, so its values would be wrong for the keys that use one.
    for (const [key, value] of values) {
      if (secrets.has(key) && value.text !== undefined) values.set(key, { ...value, text: MASK });
    }
    return values;
  };
}
