import { keepPreviousData, skipToken, useQuery } from "@tanstack/react-query";
import { checkedDryRun, type Verdict } from "../../api/harms";
import { ApiProblem, call, type Input, type Query, type Schemas } from "../../api/http";
import { AUTHOR } from "../stored";
import { showWarnings } from "../warnings";
import { checksQueryOf, NO_CANARY, planOf, type CanaryTarget } from "./canary";

export type Transfer = Schemas["Transfer"];

type PlanRoute =
  `namespaces/{namespace}/${"import" | "copy" | "promote" | "rollback" | `${"rollback" | "rename" | "delete-folder"}/{item}`}`;

/** A POST that supports dry runs and reviews. The namespace in its path is the one that changes. */
export type PlanRequest = {
  [R in PlanRoute]: { readonly route: R } & Input<"POST", R>;
}[PlanRoute] & {
  /** The revision that a single item must have. It replaces the preview's ETag. */
  readonly revision?: number;
};

/** The query parameters that all of these routes have. */
type PlanQuery = Pick<Query<"POST", PlanRoute>, keyof Query<"POST", PlanRoute>>;

/** What the user has chosen in the dialog. */
export interface Choices {
  /** Whether the change stays a change request, instead of being published now. */
  readonly review: boolean;
  readonly canary: CanaryTarget | undefined;
  /** Declines the bake time. */
  readonly bake?: "0s" | undefined;
}

/** What an operation wrote. With neither field, it has published to all clients. */
export interface Outcome {
  /** The change request that holds the change, and has not been published. */
  readonly request?: { readonly number: number; readonly version: number };
  /** The item whose own rollout has started. */
  readonly rolloutItem?: string;
}

export interface Preview {
  readonly transfer: Transfer;
  readonly verdict: Verdict | undefined;
  /** Writes this plan. Fails if the items have changed since. */
  apply(message: string, allow?: string): Promise<Outcome>;
}

/** A write that can be previewed. */
export interface Operation {
  /** Identifies the operation's input, so that a new one is previewed again. */
  readonly key: unknown;
  preview(choices: Choices): Promise<Preview>;
}

export function countChanges({ created, replaced, deleted }: Transfer): number {
  return created + replaced + deleted;
}

function withQuery<T extends PlanRequest>(request: T, query: PlanQuery): T {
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

/** Performs a dry run. `tag` is the ETag of the state that the plan is based on. */
export async function dryRun(request: PlanRequest) {
  const file = fileOf(request);
  if (file) await checkFileType(file);
  // A refusal has the preview but not its ETag, so a harmful dry run is repeated with `allow`.
  const { result, verdict } = await checkedDryRun((allow) =>
    send(request, { dryRun: true, diff: true, allow }),
  );
  return { transfer: result.data, verdict, tag: result.headers.get("ETag") ?? undefined };
}

/** Returns the operation of an import, copy, promotion or rollback. */
export function transferOperation(base: PlanRequest): Operation {
  const preview = async ({ review, canary, bake }: Choices): Promise<Preview> => {
    const request = withQuery(base, {
      review: review || canary ? "always" : "auto",
      ...(canary ? { ...planOf({ ...canary, checks: {} }), ...checksQueryOf(canary) } : NO_CANARY),
      ...(bake && { bake }),
    });
    const { transfer, verdict, tag } = await dryRun(request);
    const apply = async (message: string, allow?: string): Promise<Outcome> => {
      const expected = request.revision === undefined ? tag : `"${request.revision}"`;
      const { data } = await send(request, { author: AUTHOR.get(), message, allow }, expected);
      if (data.request !== undefined) return { request: { number: data.request, version: 1 } };
      // The user has just confirmed the warnings of the plan.
      showWarnings({ warnings: data.warnings.filter((each) => !transfer.warnings.includes(each)) });
      return {};
    };
    return { transfer, verdict, apply };
  };
  const file = fileOf(base);
  return { key: { ...base, file: file && [file.name, file.size, file.lastModified] }, preview };
}

/** The dry run of an operation. It is not refreshed, so that the user applies the plan that they read. */
export function usePreview(operation: Operation | undefined, choices: Choices) {
  return useQuery({
    queryKey: ["plan", operation?.key, choices],
    queryFn: operation ? () => operation.preview(choices) : skipToken,
    placeholderData: keepPreviousData,
    // A dry run that has failed is repeated when the server recovers.
    staleTime: ({ state }) => (state.status === "error" ? 0 : "static"),
    gcTime: 0,
  });
}
