import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { checkedDryRun } from "../api/harms";
import { ApiProblem, call, type Query, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";
import { sourceQuery, type Source } from "../api/sources";

export type { Source };
export type SourceBody = Schemas["SourceBody"];
export type SourcePreview = Schemas["SourcePreview"];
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

/** The writes of a source. Each then shows the source that it returns, or none. */
export function useSourceWrites(namespace: string) {
  const client = useQueryClient();
  const queryKey = ["source", namespace];
  const path = { namespace };
  const write = async (sent: Promise<{ data: Source | null }>) => {
    try {
      const { data } = await sent;
      await client.cancelQueries({ queryKey });
      client.setQueryData(queryKey, data);
    } catch (problem) {
      await client.invalidateQueries({ queryKey });
      throw problem;
    }
  };
  return {
    save: (body: SourceBody, allow: string | undefined) =>
      write(call("PUT", SOURCE, { path, query: { allow }, body })),
    sync: (query: Query<"POST", `${typeof SOURCE}/sync`>) =>
      write(call("POST", `${SOURCE}/sync`, { path, query })),
    remove: (ifRevision: number) =>
      write(call("DELETE", SOURCE, { path, ifRevision }).then(() => ({ data: null }))),
  };
}

/** The dry run of a source's settings. Its variables are the settings that it has previewed. */
export function usePreviewSource(namespace: string) {
  return useMutation({
    mutationFn: (body: SourceBody) =>
      checkedDryRun(async (allow) => {
        const options = { path: { namespace }, query: { allow }, body };
        return (await call("POST", `${SOURCE}/preview`, options)).data;
      }),
  });
}

/** Identifies what a sync would publish, so that no harm stays allowed for a later commit. */
export function syncSubject({ namespace, revision, error, changes }: Source): unknown {
  return [namespace, revision, error?.commit?.id, changes.map(({ commits }) => commits)];
}

/** Returns whether a sync ran and did not succeed, which the source's status shows. */
export function isSyncResult(problem: unknown): boolean {
  return problem instanceof ApiProblem && ["sync-failed", "sync-blocked"].includes(problem.code);
}
