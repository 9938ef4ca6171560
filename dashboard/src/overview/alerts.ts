import { LAG_MAX, quorumOf, type ClusterStatus } from "../api/cluster";
import type { Schemas } from "../api/http";
import { requestAddress, serviceAddress } from "../ui/addresses";
import { formatBytes, formatCount, formatList, formatNumber } from "../ui/numbers";
import type { FailedSource, FailingService, MissedRequest } from "./api";

export interface Alert {
  readonly severity: "danger" | "warning" | "info";
  readonly title: string;
  /** The suggested next step. */
  readonly advice: string;
  readonly link?: { readonly name: string; readonly to: string };
}

type Disk = Pick<Schemas["ClusterNode"], "name" | "diskBytes" | "diskFreeBytes">;

const SEVERITIES = ["danger", "warning", "info"] as const;
const BUDGET_HIGH = 0.8;
const BUDGET_FULL = 0.95;
const DISK_LOW = 0.1;
/** With less free disk space than this, a node cannot lead or accept writes. */
const DISK_FREE_BYTES_MIN = 256 * 2 ** 20;
/** Beyond this number, alerts of one kind are summarized. */
const LISTED_MAX = 3;

const MEMBERS = { name: "Members", to: "/cluster" };

/** Alerts about Muster itself: quorum, replication and storage. */
export function clusterAlerts(cluster: ClusterStatus): Alert[] {
  return bySeverity([
    ...memberAlerts(cluster),
    ...lagAlerts(cluster),
    ...budgetAlerts(cluster),
    ...(cluster.all?.nodes ?? [{ ...cluster, name: cluster.node }]).flatMap(diskAlerts),
  ]);
}

/**
 * Alerts about zones and hosts, and notices of drained services.
 *
 * @param namespace whose Services page the zone and host alerts link to
 */
export function serviceAlerts(
  services: readonly FailingService[] = [],
  zones: readonly Schemas["Zone"][] = [],
  hosts: readonly Schemas["Host"][] = [],
  namespace = "",
): Alert[] {
  const tab = (name: string, key: string) =>
    namespace !== "" && {
      link: { name, to: `/ns/${encodeURIComponent(namespace)}/services?tab=${key}` },
    };
  return bySeverity([
    ...zones
      .filter((zone) => zone.protected)
      .map((zone) => ({ ...zoneAlert(zone), ...tab("Zones", "zones") })),
    ...truncate(services.filter(isDrained).map(drainedNotice), "more drained service"),
    ...hosts.map((host) => ({ ...hostAlert(host), ...tab("Hosts", "hosts") })),
  ]);
}

/** Alerts about overdue change requests and failed Git sources. */
export function configAlerts(
  requests: readonly MissedRequest[] = [],
  sources: readonly FailedSource[] = [],
): Alert[] {
  return [
    ...truncate(sources.map(sourceAlert), "more failed Git source"),
    ...truncate(requests.map(requestAlert), "more overdue change request"),
  ];
}

/** Sorts the most severe first. */
export function bySeverity(alerts: readonly Alert[]): Alert[] {
  return alerts.toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/**
 * Summarizes a group of alerts. Informational ones count as notices.
 *
 * @param loading the sources that have not responded yet
 */
export function headline(alerts: readonly Alert[], loading: readonly string[]): string {
  const count = alerts.filter(({ severity }) => severity !== "info").length;
  if (count === 0 && loading.length > 0) return `checking ${formatList(loading)}…`;
  const summary = count === 0 ? "no alerts" : formatCount(count, "alert");
  const notices = alerts.length - count;
  return notices === 0 ? summary : `${summary}, ${formatCount(notices, "notice")}`;
}

function memberAlerts(cluster: ClusterStatus): Alert[] {
  const quorum = quorumOf(cluster);
  const unreachable = cluster.members.filter((member) => !member.reachable).map(({ name }) => name);
  const unreachableText = `${formatList(unreachable)} ${unreachable.length === 1 ? "is" : "are"} unreachable`;
  const advice = `Start ${formatList(unreachable)}, or check network connectivity from ${cluster.node}.`;
  if (quorum.reachable < quorum.needed) {
    return [
      {
        severity: "danger",
        title: "Quorum lost: writes are unavailable",
        advice: `${unreachableText}; ${quorum.needed} of ${quorum.members} members are needed. ${advice}`,
        link: MEMBERS,
      },
    ];
  }
  const alerts: Alert[] = [];
  if (cluster.leader === null) {
    alerts.push({
      severity: "danger",
      title: "No leader: writes are unavailable",
      advice: "An election normally takes a few seconds. If this persists, check the member logs.",
      link: MEMBERS,
    });
  }
  if (unreachable.length > 0) {
    alerts.push({
      severity: quorum.failuresTolerated === 0 ? "danger" : "warning",
      title: unreachableText,
      advice:
        quorum.failuresTolerated === 0
          ? `One more failure stops all writes. ${advice}`
          : `The cluster can tolerate ${formatCount(quorum.failuresTolerated, "more failure")}. ${advice}`,
      link: MEMBERS,
    });
  }
  return alerts;
}

function lagAlerts(cluster: ClusterStatus): Alert[] {
  const alerts: Alert[] = (cluster.all?.nodes ?? [])
    .filter(({ name }) => name !== cluster.node)
    .filter(({ lag }) => (lag ?? 0) > LAG_MAX)
    .map(({ name, lag = 0 }) => ({
      severity: "warning",
      title: `${name} lags by ${formatNumber(lag)} entries`,
      advice: `Check disk latency and load on ${name}. It catches up automatically.`,
      link: MEMBERS,
    }));
  const behind = cluster.commitPosition - cluster.appliedPosition;
  if (behind > LAG_MAX || (!cluster.ready && cluster.leader !== null)) {
    alerts.push({
      severity: "warning",
      title: `${cluster.node} (this node) is behind`,
      advice:
        "The dashboard may show stale data. Wait for the node to catch up, or use another one.",
      link: MEMBERS,
    });
  }
  return alerts;
}

function budgetAlerts(cluster: ClusterStatus): Alert[] {
  const alerts: Alert[] = [];
  const used = cluster.dataBytes / cluster.dataCapacityBytes;
  if (used > BUDGET_HIGH) {
    alerts.push({
      severity: used > BUDGET_FULL ? "danger" : "warning",
      title: `${Math.floor(used * 100)}% of the data budget is used`,
      advice: "New data is rejected at 100%. Delete unused data, or raise the budget and the heap.",
      link: { name: "Data budget", to: "/cluster" },
    });
  }
  return alerts;
}

function diskAlerts({ name, diskBytes, diskFreeBytes }: Disk): Alert[] {
  if (diskBytes === undefined || diskFreeBytes === undefined) return [];
  const stopped = diskFreeBytes < DISK_FREE_BYTES_MIN;
  if (!stopped && diskFreeBytes >= diskBytes * DISK_LOW) return [];
  return [
    {
      severity: stopped ? "danger" : "warning",
      title: `Low disk space on ${name}: ${formatBytes(diskFreeBytes)} free`,
      advice: "Below 256 MiB a node cannot lead or accept writes. Free up disk space.",
      link: MEMBERS,
    },
  ];
}

function zoneAlert(zone: Schemas["Zone"]): Alert {
  return {
    severity: "danger",
    title: `Zone ${zone.zone} stopped sending heartbeats`,
    advice: `Discovery still returns ${formatCount(zone.kept, "instance")} from it. Check for a zone outage or network partition.`,
  };
}

/** Checks whether every instance is drained or on a host in maintenance. */
export function isDrained({ drained, instances }: FailingService): boolean {
  return drained !== undefined && drained === instances;
}

function drainedNotice({ namespace, name }: FailingService): Alert {
  return {
    severity: "info",
    title: `${namespace}/${name}: all instances drained`,
    advice: "The service is unavailable until an instance is back in service.",
    link: { name, to: serviceAddress(namespace, name) },
  };
}

function requestAlert({ namespace, request: { number, missed } }: MissedRequest): Alert {
  return {
    severity: "warning",
    title: `Change request ${number} in ${namespace} missed its schedule`,
    advice: withReason("Reschedule or withdraw it.", missed),
    link: { name: `Request ${number}`, to: requestAddress(namespace, number) },
  };
}

function sourceAlert({ namespace, failure }: FailedSource): Alert {
  return {
    severity: "warning",
    title: `${namespace}: Git sync failed`,
    advice: withReason("New commits are not published. Fix the commit or the source.", failure),
    link: { name: "Git source", to: `/ns/${encodeURIComponent(namespace)}/source` },
  };
}

function withReason(advice: string, why: string | undefined): string {
  return why === undefined ? advice : `${advice} Reason: ${why}`;
}

/** Keeps the first alerts and replaces the rest with a count. */
function truncate(alerts: readonly Alert[], noun: string): readonly Alert[] {
  const [first] = alerts;
  const others = alerts.length - LISTED_MAX;
  if (first === undefined || others <= 0) return alerts;
  const title = formatCount(others, noun);
  const advice = "Resolve the alerts above to see the rest.";
  return [...alerts.slice(0, LISTED_MAX), { severity: first.severity, title, advice }];
}

function hostAlert({ address, reason }: Schemas["Host"]): Alert {
  return {
    severity: "info",
    title: `${address} is in maintenance${reason === "" ? "" : `: ${reason}`}`,
    advice: "Instances on this host receive no traffic until the maintenance ends.",
  };
}
