/**
 * Formats an audit event's facts on one line. An empty value reads as "no holders", for example.
 */
export function formatFacts(facts: Readonly<Record<string, string>>): string {
  return Object.entries(facts)
    .map(([fact, value]) => (value === "" ? `no ${fact}` : `${fact} ${value}`))
    .join(", ");
}
