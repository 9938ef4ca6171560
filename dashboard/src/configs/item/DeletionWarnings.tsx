import { Alert } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { call } from "../../api/http";
import type { ItemId } from "../../api/items";
import { Loaded } from "../../ui/Loaded";
import { NO_CANARY } from "../../ui/plan/canary";

/** What deleting an item would do to applications, such as the keys that running ones lose. */
export function DeletionWarnings({ id, revision }: { id: ItemId; revision: number }) {
  const plan = useQuery({
    queryKey: ["plan", "deletion", id, revision],
    queryFn: () =>
      call("POST", "namespaces/{namespace}/change-requests", {
        path: { namespace: id.namespace },
        query: { dryRun: true },
        body: { changes: [{ item: id.name, delete: true, base: revision, rollout: NO_CANARY }] },
      }),
    gcTime: 0,
  });
  return (
    <Loaded query={plan}>
      {({ data }) =>
        data.warnings?.map((warning) => (
          <Alert key={warning} isInline component="p" variant="warning" title={warning} />
        ))
      }
    </Loaded>
  );
}
