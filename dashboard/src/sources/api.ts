import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { ApiProblem, call, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";
import { sourceQuery, type Source } from "../api/sources";

export type { Source };
export type SourceBody = Schemas["SourceBody"];
export type Commit = Schemas["SourceCommit"];

const SOURCE = "namespaces/{namespace}/source";

/** The status is polled, because only administrators receive events for it. */
const POLL_MILLIS = 2_000;
const NO_SOURCE_POLL_MILLIS = 30_000;

/** Reads a namespace's source. The data is null if it has none. */
export function useSource(namespace: string) {
  return useQuery({
    ...sourceQuery(namespace),
    refetchInterval: (query) =>
      pollEvery(query.state.data === null ? NO_SOURCE_POLL_MILLIS : POLL_MILLIS)(query),
  });
}

/** Runs a write and then shows the source that it returns, or none. */
function useSourceWrite<V>(namespace: string, write: (value: V) => Promise<Source | null>) {
  const client = useQueryClient();
  return useMutation({
    mutationFn: write,
    onSuccess: async (source) => {
      await client.cancelQueries({ queryKey: ["source", namespace] });
      client.setQueryData(["source", namespace], source);
    },
    onError: () => client.invalidateQueries({ queryKey: ["source", namespace] }),
  });
}

export function useSaveSource(namespace: string) {
  return useSourceWrite(
    namespace,
    async (body: SourceBody) => (await call("PUT", SOURCE, { path: { namespace }, body })).data,
  );
}

export function usePreviewSource(namespace: string) {
  return useMutation({
    mutationFn: async (body: SourceBody) =>
      (await call("POST", `${SOURCE}/preview`, { path: { namespace }, body })).data,
  });
}

/** Returns whether a sync ran and did not succeed, which the source's status shows. */
export function isSyncResult(problem: unknown): boolean {
  return problem instanceof ApiProblem && ["sync-failed", "sync-blocked"].includes(problem.code);
}

export function useSyncSource(namespace: string) {
  return useSourceWrite(
    namespace,
    async (reapply: boolean) =>
      (await call("POST", `${SOURCE}/sync`, { path: { namespace }, query: { reapply } })).data,
  );
}

export function useDeleteSource(namespace: string) {
  return useSourceWrite<undefined>(namespace, async () => {
    await call("DELETE", SOURCE, { path: { namespace } });
    return null;
  });
}
