import { ApiProblem } from "../../api/http";

/** Selects the clients that receive a canary. `by` is the name of the API parameter. */
export interface CanaryTarget {
  readonly by: "steps" | "where" | "clients" | "addresses" | "count";
  readonly value: string;
  /** A label selector that restricts the steps to matching clients; "" for all clients. */
  readonly where: string;
  /** The service whose canary instances must stay healthy. */
  readonly service?: string;
}

/** A validation error for one field of a canary target. */
export interface FieldError {
  readonly field: "value" | "where" | "service";
  readonly why: string;
}

/** Maps an error response to a field of the canary target. Returns undefined for other errors. */
export function fieldErrorOf(problem: unknown, { by }: CanaryTarget): FieldError | undefined {
  if (!(problem instanceof ApiProblem)) return undefined;
  const { parameter, field, limit } = problem.body;
  // The path looks like `where`, `changes[0].rollout.where` or `rollout.where`.
  const path = [parameter, field, limit].find((name) => typeof name === "string") ?? "";
  const name = path.slice(path.lastIndexOf(".") + 1);
  if (name === "service") return { field: name, why: problem.message };
  if (name !== by && name !== "where" && !path.includes("rollout.")) return undefined;
  return {
    field: name === "where" && by !== "where" ? "where" : "value",
    why: problem.message,
  };
}

/** Converts a stepwise canary target to the rollout plan of a change request. */
export function planOf({ value, where, service }: CanaryTarget) {
  return { steps: value, ...(where.trim() !== "" && { where }), ...(service && { service }) };
}
