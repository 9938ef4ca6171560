import { ApiProblem, call, type Schemas } from "../../api/http";
import { AUTHOR } from "../../ui/stored";

export type Transfer = Schemas["Transfer"];
export type Step = Schemas["TransferStep"];

/** The parameters of an import or copy, shared by the dry run and the real run. */
export interface TransferRequest {
  readonly path: string;
  readonly query: Readonly<Record<string, string | undefined>>;
  readonly file?: File;
}

export interface Plan {
  readonly transfer: Transfer;
  /** The ETag of the state that the plan is based on. */
  readonly tag: string;
}

function send(
  request: TransferRequest,
  query: TransferRequest["query"],
  headers: Record<string, string> = {},
) {
  const { file } = request;
  return call<Transfer>("POST", request.path, {
    query: { ...request.query, ...query },
    headers: { ...headers, ...(file && { "Content-Type": typeOf(file) }) },
    ...(file && { body: file }),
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
export async function plan(request: TransferRequest): Promise<Plan> {
  if (request.file) await checkFileType(request.file);
  const { data, headers } = await send(request, { dryRun: "true", diff: "true" });
  return { transfer: data, tag: headers.get("ETag") ?? "" };
}

/** Applies a previewed transfer. Fails with 412 if the items changed since the preview. */
export async function apply(
  request: TransferRequest,
  tag: string,
  message: string,
): Promise<Transfer> {
  const attribution = { author: AUTHOR.get(), message };
  return (await send(request, attribution, { "If-Match": tag })).data;
}

/** Returns the query key of a transfer request. */
export function keyOf(request: TransferRequest | undefined): readonly unknown[] {
  if (request === undefined) return [];
  const { path, query, file } = request;
  return [path, query, file && [file.name, file.size, file.lastModified]];
}
