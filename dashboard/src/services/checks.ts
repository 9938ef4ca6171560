import type { Schemas } from "../api/http";
import type { Health, Instance } from "../api/instances";
import type { InstanceDetail } from "./api";

export type Check = Schemas["Check"];

// The outputs that the server gives a check without a result.
const NOT_CHECKED = "has not been checked yet";
const CANNOT_CHECK = "no node can run the check: ";

/** Summarizes a health check, filling in the defaults of omitted fields. */
export function describeCheck(check: Check): string {
  const every = `every ${check.intervalSeconds ?? 10} s`;
  const port = check.port === undefined ? "" : `:${check.port}`;
  switch (check.type) {
    case "http":
      return `${check.method ?? "GET"} ${check.scheme ?? "http"}${port} ${check.path ?? "/"} ${every}`;
    case "tcp":
      return `tcp${port} ${every}`;
    case "grpc":
      return `grpc${port} ${check.service ?? ""} ${every}`.replace(/ +/g, " ");
  }
}

/** Returns the display name of a health component. */
export function componentName(component: string): string {
  return component.replace(/^check:/, "");
}

/** Whether an instance stays without heartbeats. A bridge's copy, which has no registrant, does not. */
export function isPersistent({ session, ttlSeconds, registeredBy }: Instance): boolean {
  return session === undefined && ttlSeconds === undefined && registeredBy !== undefined;
}

/** Whether nothing would notice that the instance is down. */
export function isUnchecked(instance: InstanceDetail): boolean {
  // The check of a persistent Nacos instance is not part of its registration.
  const hasResult = Object.keys(instance.components).some((name) => name.startsWith("check:"));
  return isPersistent(instance) && !instance.checks?.length && !hasResult;
}

/** Returns a component's health, or why that health is only presumed. */
export function componentStatus(
  name: string,
  component: InstanceDetail["components"][string] | undefined,
): Health | "pending" | "unchecked" {
  const { health = "passing", output = NOT_CHECKED } = component ?? {};
  if (!name.startsWith("check:")) return health;
  if (output.startsWith(CANNOT_CHECK)) return "unchecked";
  return output === NOT_CHECKED && health === "passing" ? "pending" : health;
}

/**
 * Whether the dashboard can register the instance again with other checks. A process with a lease
 * would overwrite them, and another protocol's registration has data that the REST API lacks.
 */
export function hasEditableChecks(instance: Instance): boolean {
  return isPersistent(instance) && instance.registeredBy?.protocol === "rest";
}

/** Changes a check's type, and keeps the options that all types have. */
export function withType(check: Check, type: Check["type"]): Check {
  const { id, address, port, intervalSeconds, timeoutMillis } = check;
  const { healthyThreshold, unhealthyThreshold, initial, secondOpinion } = check;
  return {
    type,
    id,
    address,
    port,
    intervalSeconds,
    timeoutMillis,
    healthyThreshold,
    unhealthyThreshold,
    initial,
    secondOpinion,
  };
}

/** Returns a TCP check with an ID that none of the others has. */
export function newCheck(others: readonly Check[] = []): Check {
  let number = 1;
  while (others.some(({ id }) => id === `check-${number}`)) number++;
  return { id: `check-${number}`, type: "tcp" };
}
