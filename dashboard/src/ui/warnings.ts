import { notify } from "./notices";

/** Shows the warnings of a successful write, such as a removed key, until they are dismissed. */
export function showWarnings(response: unknown): void {
  const { warnings = [] } = (response ?? {}) as { warnings?: readonly string[] };
  if (warnings.length > 0) notify("Change applied with warnings", "warning", warnings);
}
