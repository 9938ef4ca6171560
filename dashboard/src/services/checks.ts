import type { Schemas } from "../api/http";

/** Summarizes a health check, filling in the defaults of omitted fields. */
export function describeCheck(check: Schemas["Check"]): string {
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
