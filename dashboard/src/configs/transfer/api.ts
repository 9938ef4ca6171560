import { ApiProblem, call, type Schemas } from "../../api/http";
import { AUTHOR } from "../../ui/stored";

export type Transfer = Schemas["Transfer"];
export type Step = Schemas["TransferStep"];

/** An import or a copy, as it is asked for: first only to be told what it would do. */
export interface Order {
  readonly path: string;
  readonly query: Readonly<Record<string, string | undefined>>;
  readonly file?: File;
}

export interface Plan {
  readonly transfer: Transfer;
  /** Stands for the state that the plan was made from. */
  readonly tag: string;
}

function send(order: Order, query: Order["query"], headers: Record<string, string> = {}) {
  const { file } = order;
  return call<Transfer>("POST", order.path, {
    query: { ...order.query, ...query },
    headers: { ...headers, ...(file && { "Content-Type": typeOf(file) }) },
    ...(file && { body: file }),
  });
}

/** Consul's exports are JSON, all others archives. */
function typeOf(file: File): string {
  return file.name.endsWith(".json") ? "application/json" : "application/zip";
}

/** The server takes for JSON whatever is no archive; of a damaged one it would say that its JSON is wrong. */
async function checkFileType(file: File): Promise<void> {
  const beginning = await file.slice(0, 100).text();
  if (/^(PK|\s*[[{])/.test(beginning)) return;
  throw new ApiProblem(
    400,
    "",
    `${file.name} is neither a zip archive nor JSON, or it is damaged.`,
  );
}

/** Tells what would happen. */
export async function plan(order: Order): Promise<Plan> {
  if (order.file) await checkFileType(order.file);
  const { data, headers } = await send(order, { dryRun: "true", diff: "true" });
  return { transfer: data, tag: headers.get("ETag") ?? "" };
}

/** Does exactly what a plan has shown; refused if anything has changed since. */
export async function apply(order: Order, tag: string, message: string): Promise<Transfer> {
  const said = { author: AUTHOR.get(), message };
  return (await send(order, said, { "If-Match": tag })).data;
}

/** What tells one order from another, for a query's key. */
export function keyOf(order: Order | undefined): readonly unknown[] {
  if (order === undefined) return [];
  const { path, query, file } = order;
  return [path, query, file && [file.name, file.size, file.lastModified]];
}
