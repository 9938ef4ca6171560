import { Alert } from "@patternfly/react-core";
import { usePermissions } from "../api/permissions";

/**
 * Says that a list leaves out entries, if the user may read only a part of the collection. Like the
 * server's `filtered`, this depends on the grants and not on whether anything is hidden.
 */
export function FilteredNote({ collection }: { collection: string }) {
  const { can, canWithin } = usePermissions();
  // The list of clients is filtered by the grants on items and services.
  const source = collection === "/clients" ? "/namespaces" : collection;
  if (can("read", `${collection}/*`) || !canWithin("read", source)) return null;
  return (
    <Alert
      component="p"
      isInline
      isPlain
      variant="info"
      title="Filtered: this page shows only what you may read."
    />
  );
}
