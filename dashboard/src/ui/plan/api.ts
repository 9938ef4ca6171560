import { keepPreviousData, skipToken, useQuery } from "@tanstack/react-query";
import { ApiProblem, call, type Input, type Query, type Schemas } from "../../api/http";
import { AUTHOR } from "../stored";

export type Transfer = Schemas["Transfer"];

type PlanRoute =
  `namespaces/{namespace}/${"import" | "copy" | "promote" | "rollback" | "rollback/{item}"}`;

/** A POST that supports dry runs and reviews. The namespace in its path is the one that changes. */
export type PlanRequest = {
  [R in PlanRoute]: { readonly route: R } & Input<"POST", R>;
}[PlanRoute] & {
  /** The revision that a single item must have. It replaces the preview's ETag. */
  readonly revision?: number;
};

/** The query parameters that all of these routes have. */
type PlanQuery = Pick<Query<"POST", PlanRoute>, keyof Query<"POST", PlanRoute>>;

export interface Preview {
  readonly request: PlanRequest;
  readonly transfer: Transfer;
  /** The ETag of the state that the plan is based on. */
  readonly tag: string;
}

export function countChanges({ created, replaced, deleted }: Transfer): number {
  return created + replaced + deleted;
}

export function withQuery<T extends PlanRequest>(request: T, query: PlanQuery): T {
  return { ...request, query: { ...request.query, ...query } };
}

function fileOf(request: PlanRequest | undefined): File | undefined {
  return request?.body instanceof File ? request.body : undefined;
}

function send(request: PlanRequest, query: PlanQuery, expected?: string) {
  const file = fileOf(request);
  return call("POST", request.route, {
    ...withQuery(request, query),
    headers: { "If-Match": expected, "Content-Type": file && typeOf(file) },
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
  const file = fileOf(request);
  if (file) await checkFileType(file);
  const { data, headers } = await send(request, { dryRun: true, diff: true });
  return { request, transfer: data, tag: headers.get("ETag") ?? "" };
}

/** The dry run of a request. It is not refreshed, so that the user applies the plan that they read. */
export function usePreview(request: PlanRequest | undefined) {
  const file = fileOf(request);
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
  const expected = request.revision === undefined ? tag : `"${request.revision}"`;
  return (await send(request, { author: AUTHOR.get(), message }, expected)).data;
}
