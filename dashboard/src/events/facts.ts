/**
 * Formats an audit event's key-value details on one line. An empty `holders` becomes "no holders".
 */
export function formatFacts(facts: Readonly<Record<string, string>>): string {
  return Object.entries(facts)
    .map(([fact, value]) => (value === "" ? `no ${fact}` : `${fact} ${value}`))
    .join(", ");
}
