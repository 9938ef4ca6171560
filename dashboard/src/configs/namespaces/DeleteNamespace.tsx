import { useQuery, useQueryClient } from "@tanstack/react-query";
import { ApiProblem } from "../../api/http";
import { ConfirmByName } from "../../ui/ConfirmByName";
import { notify } from "../../ui/notices";
import { formatCount } from "../../ui/numbers";
import { countNamespace, deleteNamespace } from "./api";

/**
 * Deletes a namespace. Asks again if its item or service count changed while the dialog was open.
 */
export function DeleteNamespace({ name, onClose }: { name: string; onClose: () => void }) {
  const queries = useQueryClient();
  const queryKey = ["namespaces", "deleted", name];
  const initialCounts = useQuery({
    queryKey,
    queryFn: ({ signal }) => countNamespace(name, signal),
    staleTime: Infinity,
    gcTime: 0,
  });
  const counts = initialCounts.data;
  return (
    <ConfirmByName
      title={`Delete ${name}?`}
      name={name}
      action="Delete"
      onConfirm={async () => {
        // If the user confirms before the first count arrives, that count is the baseline.
        const joinInFlight = { cancelRefetch: false, throwOnError: true };
        const baseline = initialCounts.data ?? (await initialCounts.refetch(joinInFlight)).data;
        const now = await countNamespace(name);
        if (
          baseline &&
          now &&
          (now.items !== baseline.items || now.services !== baseline.services)
        ) {
          queries.setQueryData(queryKey, now);
          throw new ApiProblem(
            412,
            "",
            "The namespace contents changed. Check the new counts and confirm again.",
          );
        }
        await deleteNamespace(name);
        notify(`Deleted namespace ${name}`);
      }}
      onClose={onClose}
    >
      <p>
        This permanently deletes the namespace and its contents
        {counts &&
          `: ${formatCount(counts.items, "item")} (including history) and ${formatCount(counts.services, "service")}`}
        . This cannot be undone. Export the items first if you may need them.
      </p>
    </ConfirmByName>
  );
}
