import { useQuery } from "@tanstack/react-query";

import { ConfirmByName } from "../../ui/ConfirmByName";
import { notify } from "../../ui/notices";
import { formatCount, formatList } from "../../ui/numbers";
import { countNamespace, deleteNamespace, listSecrets } from "./api";

const SECRETS_SHOWN_MAX = 10;

/**
 * Deletes a namespace. Asks again if its item or service count changed while the dialog was open.
 */
export function DeleteNamespace({ name, onClose }: { name: string; onClose: () => void }) {
  const queryKey = ["namespaces", "deleted", name];
  const initialCounts = useQuery({
    queryKey,
    queryFn: ({ signal }) => countNamespace(name, signal),
    staleTime: Infinity,
    gcTime: 0,
  });
  const counts = initialCounts.data;
  const secrets = useQuery({
    queryKey: [...queryKey, "secrets", counts?.items],
    queryFn: ({ signal }) => listSecrets(name, signal),
    enabled: counts !== undefined,
    gcTime: 0,
  }).data;
  return (
    <ConfirmByName
      title={`Delete ${name}?`}
      name={name}
      action="Delete"
      onConfirm={async () => {
        // If the user confirms before the first count arrives, that count is the baseline.
        const joinInFlight = { cancelRefetch: false, throwOnError: true };
        const baseline = initialCounts.data ?? (await initialCounts.refetch(joinInFlight)).data;
        await deleteNamespace(name, baseline);
        notify(`Deleted namespace ${name}`);
      }}
      onClose={onClose}
    >
      <p>
        This permanently deletes the namespace and its contents
        {counts &&
          `: ${formatCount(counts.items, "item")} (including history) and ${formatCount(counts.services, "service")}`}
        . This cannot be undone.
      </p>
      <p>An export does not bring back the following. Only a backup of the cluster does:</p>
      <ul>
        {secrets?.length !== 0 && <li>{secrets ? describeSecrets(secrets) : "Any secrets"}</li>}
        <li>The namespace's settings and schemas</li>
      </ul>
      <p>Not even restoring the namespace from a backup brings back:</p>
      <ul>
        <li>Earlier releases, deleted items, change requests and running canaries</li>
        <li>The Git source, webhooks, bridges and the connection to Prometheus</li>
        <li>Services with their settings and weights</li>
        <li>Counters, queues, locks and other coordination data</li>
      </ul>
    </ConfirmByName>
  );
}

function describeSecrets(names: readonly string[]): string {
  const shown = names.slice(0, SECRETS_SHOWN_MAX);
  if (names.length > shown.length) shown.push(formatCount(names.length - shown.length, "other"));
  return `${formatCount(names.length, "secret")}: ${formatList(shown)}`;
}
