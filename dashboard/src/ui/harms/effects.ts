const EFFECTS: Readonly<Record<string, string>> = {
  break: "break applications",
  drop: "take files from their readers",
  empty: "empty items",
  delete: "delete items that it does not name",
  shared: "roll back files that other applications read",
  secret: "bring back or leave out secrets",
  overwrite: "discard a colleague's rollout or newer values",
};

/** Says what a change with this harm does, such as "empty items". */
export function effectOf(harm: string): string {
  return EFFECTS[harm] ?? "do this harm";
}
