import type { Schemas } from "../api/http";
import {
  applicationAddress,
  itemAddress,
  requestAddress,
  rolloutAddress,
  serviceAddress,
  sourceAddress,
} from "../ui/addresses";

export type Problem = Schemas["ListedProblem"];
export type Group = "now" | "soon" | "notices" | "advice";

/** Returns the part of the overview that shows a problem. One of unknown harm is never folded. */
export function groupOf({ harm, severity }: Problem): Group {
  if (harm === "none") return severity === "advice" ? "advice" : "notices";
  return harm === "now" ? "now" : "soon";
}

/** The status label of some kinds, and the tab of an application's page that has their cause. */
export const APPLICATION_KINDS: Readonly<Record<string, { status: string; tab?: string }>> = {
  "application-denied": { status: "denied", tab: "instances" },
  "config-broken": { status: "failing", tab: "timeline" },
  "config-rejected": { status: "rejecting", tab: "timeline" },
  "requests-failing": { status: "failing", tab: "timeline" },
  "application-failing": { status: "failing", tab: "timeline" },
  "bake-failed": { status: "unhealthy", tab: "timeline" },
  "no-healthy-instance": { status: "unhealthy" },
  "instances-unhealthy": { status: "unhealthy" },
  "service-protected": { status: "unhealthy" },
  "rollout-halted": { status: "halted" },
  "rollout-paused": { status: "paused" },
  "rollout-stalled": { status: "waiting" },
  "rollout-waiting": { status: "waiting" },
};

/** The instances behind these kinds may have been removed, so only the history shows the cause. */
const HISTORY_KINDS = ["service-lost", "service-ended", "service-degraded", "service-impaired"];

/** Returns the page that shows why a problem affects an application. */
export function causeOf({ kind, scope, namespace = "" }: Problem, application: string): string {
  if (scope !== "service")
    return applicationAddress(namespace, application, APPLICATION_KINDS[kind]?.tab);
  const service = serviceAddress(namespace, application);
  return HISTORY_KINDS.includes(kind) ? `${service}?tab=history` : service;
}

/** Returns the timeline that has a problem's causes, and a button to undo each. */
export function timelineOf({ scope, namespace = "", subject }: Problem): string {
  return scope === "application"
    ? applicationAddress(namespace, subject, "timeline")
    : `/ns/${encodeURIComponent(namespace)}/timeline`;
}

/**
 * Returns the page with a problem's remedy, if there is one that the user can open.
 *
 * @param fallback the namespace whose Services page shows zones and hosts; empty if there is none
 */
export function linkOf(
  problem: Problem,
  fallback: string,
  managesAccess: boolean,
): { name: string; to: string } | undefined {
  const { kind, scope, namespace = fallback, subject, request } = problem;
  const page = (name: string, path: string) =>
    namespace === "" ? undefined : { name, to: `/ns/${encodeURIComponent(namespace)}/${path}` };
  if (request !== undefined)
    return { name: `Request ${request}`, to: requestAddress(namespace, request) };
  const access = managesAccess ? { name: "Tokens and roles", to: "/access" } : undefined;
  const application = (name: string, tab?: string) => ({
    name,
    to: applicationAddress(namespace, subject, tab),
  });
  // The remedy of these kinds is not on the page of their scope.
  switch (kind) {
    case "application-denied":
      return access;
    case "restarts-waiting":
    case "restarts-stopped":
      return application("Restarts");
    case "restart-needed":
    case "build-needed":
    case "access-unknown":
    case "client-name-taken":
    case "client-certificate-expiring":
      return application("Processes", "instances");
    case "bake-failed":
      return { name: "History", to: `${itemAddress(namespace, subject)}?tab=history` };
    case "superseded":
    case "region-lagging":
      return page("Regions", "regions");
    case "ca-expiring":
      if (subject === "Git source") return page("Git source", "source");
      return subject.startsWith("bridge") ? page("Bridges", "migration") : undefined;
  }
  switch (scope) {
    case "cluster":
    case "member":
      return { name: "Members", to: "/cluster" };
    case "token":
      return access;
    case "application":
      return application("Timeline", "timeline");
    case "namespace":
      return { name: "Settings", to: "/namespaces" };
    case "item":
      return {
        name: subject,
        to: kind.startsWith("rollout")
          ? rolloutAddress(namespace, subject)
          : `${itemAddress(namespace, subject)}?tab=delivery`,
      };
    case "service":
      return { name: `Service ${subject}`, to: serviceAddress(namespace, subject) };
    case "source":
      return { name: "Git source", to: sourceAddress(namespace) };
    case "bridge":
      return page("Bridges", "migration");
    case "webhook":
      return page("Deliveries", `webhooks/${encodeURIComponent(subject)}`);
    case "zone":
      return page("Zones", "services?tab=zones");
    case "host":
      return page("Hosts", "services?tab=hosts");
    default:
      return undefined;
  }
}
