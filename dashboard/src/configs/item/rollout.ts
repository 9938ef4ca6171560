import { useQuery } from "@tanstack/react-query";
import { ApiProblem, get, type Schemas } from "../../api/http";
import { itemPath, segmentOf, type ItemId } from "../../api/items";
import { rolloutsKey } from "../../api/rollouts";
import { processName } from "../../ui/processName";

export type Rollout = Schemas["RolloutDetail"];

const ROLLOUT = "namespaces/{namespace}/rollouts/{item}";

/** The maximum number of failed clients to list. */
const FAILURES_MAX = 20;

/** The client in a targeting test. Unknown fields are empty. */
export interface TestClient {
  readonly client: string;
  /** Such as `zone=a,version=2`. */
  readonly labels: string;
  readonly address: string;
}

/** Returns the tree paths of an item's rollout and delivery reports. */
function watchesOf({ namespace, name }: ItemId) {
  return ["rollouts", "deliveries"].map(
    (branch) => `/muster/${branch}/${namespace}/${segmentOf(name)}`,
  );
}

/** Fetches an item's rollout, or null if it has none. */
export function useRollout(id: ItemId) {
  return useQuery({
    queryKey: [...rolloutsKey(id.namespace), id.name],
    queryFn: async ({ signal }) => {
      try {
        return await get(ROLLOUT, { path: itemPath(id), signal });
      } catch (problem) {
        if (problem instanceof ApiProblem && problem.status === 404) return null;
        throw problem;
      }
    },
    meta: { watches: watchesOf(id) },
  });
}

/** Checks whether a client would receive the canary. Disabled while all fields are empty. */
export function useTargeting(id: ItemId, client: TestClient) {
  return useQuery({
    queryKey: ["configs", "verdict", id.namespace, id.name, client],
    queryFn: async ({ signal }) => {
      const labels = client.labels.replace(/\s*,\s*/g, ",").trim();
      const query = { ...client, labels };
      const { given, why } = await get(ROLLOUT, { path: itemPath(id), signal, query });
      return { given, why };
    },
    enabled: Object.values(client).some((value) => value !== ""),
    meta: { watches: watchesOf(id) },
  });
}

/** Lists some of the clients that failed to apply the canary, with their errors. */
export function useFailures(id: ItemId, { failed, rollout }: Rollout) {
  return useQuery({
    queryKey: ["configs", "failures", id.namespace, id.name, failed, rollout.revision],
    queryFn: async ({ signal }) => {
      const { revision } = rollout;
      const query = { failed: true, revision, limit: FAILURES_MAX };
      const { reports } = await get("namespaces/{namespace}/reports/{item}", {
        path: itemPath(id),
        signal,
        query,
      });
      // After a halt, clients are back on the published release, so the failure may be in an
      // earlier report.
      return reports.map((report) => ({
        client: report.client,
        name: processName(report),
        failure: [report, ...report.earlier].find((each) => each.revision === revision)?.failure,
      }));
    },
    enabled: failed > 0,
  });
}
