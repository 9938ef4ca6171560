import { useMemo, useState } from "react";
import { ApiProblem, type Schemas } from "../../api/http";
import { useDefaultRollout } from "../../api/namespaces";

/** Selects the clients that receive a canary. `by` is the name of the API parameter. */
export interface CanaryTarget {
  readonly by: "steps" | "where" | "clients" | "addresses" | "count";
  readonly value: string;
  /** A label selector that restricts the steps to matching clients; "" for all clients. */
  readonly where: string;
  /** The service of the clients that do not reveal their application. */
  readonly service?: string;
  /** The rest of the namespace's default, of which the form edits only `requests`. */
  readonly checks?: Pick<
    Schemas["PlannedRollout"],
    "failures" | "untried" | "metric" | "bake" | "retest" | "requests"
  >;
}

/** The rollout of a write without a canary, so that the server does not add the default. */
export const NO_CANARY = { steps: "none" } as const;

/**
 * Holds a form's canary.
 *
 * @param initial applies until the user changes it; the namespace's default if undefined
 */
export function useCanary(namespace: string, initial: Schemas["PlannedRollout"] | undefined) {
  const namespaceDefault = useDefaultRollout(namespace);
  const setting = initial ?? namespaceDefault;
  const fallback = useMemo((): CanaryTarget | undefined => {
    if (setting === undefined || setting.steps === NO_CANARY.steps) return undefined;
    const { steps, where = "", service, ...checks } = setting;
    return { by: "steps", value: steps, where, service, checks };
  }, [setting]);
  const [chosen, choose] = useState<{ target: CanaryTarget | undefined }>();
  const canary = chosen ? chosen.target : fallback;
  return {
    canary,
    /** Checking the box again restores the default. */
    setCanary: (target: CanaryTarget | undefined) =>
      choose(canary === undefined && fallback !== undefined ? undefined : { target }),
  };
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
export function planOf({ value, where, service, checks }: CanaryTarget) {
  return {
    ...checks,
    steps: value,
    ...(where.trim() !== "" && { where }),
    ...(service && { service }),
  };
}

/** Returns the query parameters for a target's checks. */
export function checksQueryOf({ checks: { metric, ...others } = {} }: CanaryTarget) {
  return {
    ...others,
    ...(metric && {
      metricUrl: metric.url,
      metricQuery: metric.query,
      metricMax: String(metric.max),
    }),
  };
}
