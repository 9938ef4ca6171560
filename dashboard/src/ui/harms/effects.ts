const EFFECTS: Readonly<Record<string, string>> = {
  break: "break running applications",
  empty: "empty items",
  delete: "delete items that it does not name",
  shared: "roll back files that other applications read",
  secret: "bring back or leave out secrets",
  overwrite: "discard values that were published since",
};

/** Says what a change with this harm does, such as "empty items". */
export function effectOf(harm: string): string {
  return EFFECTS[harm] ?? "do this harm";
}
