/**
 * Formats an audit event's facts on one line. An empty value reads as "no holders", for example.
 */
export function lineOf(facts: Readonly<Record<string, string>>): string {
  return Object.entries(facts)
    .map(([fact, value]) => (value === "" ? `no ${fact}` : `${fact} ${value}`))
    .join(", ");
}
