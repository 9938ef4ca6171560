import { keepPreviousData, skipToken, useQuery } from "@tanstack/react-query";
import { ApiProblem, call, type Schemas } from "../../api/http";
import { AUTHOR } from "../stored";

export type Transfer = Schemas["Transfer"];

/** A POST that supports dry runs and reviews: an import, copy, promotion or rollback. */
export interface PlanRequest {
  /** The namespace that changes. */
  readonly namespace: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string | undefined>>;
  readonly body?: object;
  readonly file?: File;
  /** The revision that a single item must have. It replaces the preview's ETag. */
  readonly ifRevision?: number;
}

export interface Preview {
  readonly request: PlanRequest;
  readonly transfer: Transfer;
  /** The ETag of the state that the plan is based on. */
  readonly tag: string;
}

export function countChanges({ created, replaced, deleted }: Transfer): number {
  return created + replaced + deleted;
}

function send(
  request: PlanRequest,
  query: PlanRequest["query"],
  headers: Record<string, string> = {},
) {
  const { file, body } = request;
  return call<Transfer>("POST", request.path, {
    query: { ...request.query, ...query },
    headers: { ...headers, ...(file && { "Content-Type": typeOf(file) }) },
    body: file ?? body,
  });
}

/** Consul exports are JSON. All other formats are zip archives. */
function typeOf(file: File): string {
  return file.name.endsWith(".json") ? "application/json" : "application/zip";
}

/**
 * Rejects a file that is neither zip nor JSON. The server would misreport a damaged archive as
 * invalid JSON.
 */
async function checkFileType(file: File): Promise<void> {
  const head = await file.slice(0, 100).text();
  if (/^(PK|\s*[[{])/.test(head)) return;
  throw new ApiProblem(
    400,
    "",
    `${file.name} is neither a zip archive nor JSON, or it is damaged.`,
  );
}

/** Performs a dry run. */
export async function dryRun(request: PlanRequest): Promise<Preview> {
  if (request.file) await checkFileType(request.file);
  const { data, headers } = await send(request, { dryRun: "true", diff: "true" });
  return { request, transfer: data, tag: headers.get("ETag") ?? "" };
}

/** The dry run of a request. It is not refreshed, so that the user applies the plan that they read. */
export function usePreview(request: PlanRequest | undefined) {
  const file = request?.file;
  return useQuery({
    queryKey: ["plan", { ...request, file: file && [file.name, file.size, file.lastModified] }],
    queryFn: request ? () => dryRun(request) : skipToken,
    placeholderData: keepPreviousData,
    staleTime: "static",
    gcTime: 0,
  });
}

/** Applies a previewed request. Fails with 412 if the items changed since the preview. */
export async function apply({ request, tag }: Preview, message: string): Promise<Transfer> {
  const expected = request.ifRevision === undefined ? tag : `"${request.ifRevision}"`;
  return (await send(request, { author: AUTHOR.get(), message }, { "If-Match": expected })).data;
}
