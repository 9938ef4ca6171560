import { rolloutStatus } from "../api/rollouts";
import { itemAddress, rolloutAddress, serviceAddress } from "../ui/addresses";
import { byStatus } from "../ui/ConfigStatus";
import { formatCount, formatNumber } from "../ui/numbers";
import { isDrained } from "./alerts";
import type { FailingService, RejectedItem, StalledRollout } from "./api";

/** One cause, and the applications that suffer from it. */
export interface Concern {
  /** `rejecting`, `halted`, `waiting`, `unhealthy` or `paused`. */
  readonly status: string;
  readonly namespace: string;
  /** Empty if no application is known to read the item. */
  readonly applications: readonly string[];
  /** The tab of an application's page that has the remedy. */
  readonly tab?: string;
  readonly reason: string;
  readonly subject: { readonly name: string; readonly to: string };
}

/**
 * Lists what needs attention, the worst first.
 *
 * @param applicationsOf returns the applications that an item's rollout affects
 */
export function concernsOf(
  rejections: readonly RejectedItem[],
  rollouts: readonly StalledRollout[],
  services: readonly FailingService[],
  applicationsOf: (namespace: string, item: string) => readonly string[],
): Concern[] {
  // The list has an entry for each item of a change.
  const changes = new Map<string, Concern>();
  for (const stalled of rollouts) {
    const concern = rolloutConcern(stalled);
    const earlier = changes.get(concern.subject.to)?.applications ?? [];
    const more = applicationsOf(stalled.namespace, stalled.rollout.name);
    changes.set(concern.subject.to, { ...concern, applications: [...earlier, ...more] });
  }
  return [
    ...rejections.map(rejectionConcern),
    ...changes.values(),
    ...services
      .filter((service) => !isDrained(service))
      .sort((one, other) => Number(one.passing > 0) - Number(other.passing > 0))
      .map(healthConcern),
  ].sort(byStatus);
}

function rejectionConcern(rejection: RejectedItem): Concern {
  const { namespace, item, applications, processCount, client, failure } = rejection;
  return {
    status: "rejecting",
    namespace,
    applications,
    tab: "timeline",
    reason: `Rejected by ${formatCount(processCount, "process", "processes")}. ${client}: ${failure}`,
    subject: { name: item, to: `${itemAddress(namespace, item)}?tab=delivery` },
  };
}

function rolloutConcern({ namespace, rollout }: StalledRollout): Concern {
  const { name, request, why = "An operator can resume or abort the rollout." } = rollout;
  return {
    status: rolloutStatus(rollout),
    namespace,
    applications: [],
    reason: why,
    subject: {
      name: request === undefined ? name : `Change request ${request}`,
      to: rolloutAddress(namespace, name, request),
    },
  };
}

function healthConcern(service: FailingService): Concern {
  const { namespace, name, instances, passing, kept = 0, drained = 0 } = service;
  const unhealthy = `${formatNumber(instances - passing + kept - drained)} of ${formatCount(instances, "instance")} unhealthy.`;
  const reason = passing === 0 ? "No healthy instances." : unhealthy;
  return {
    status: "unhealthy",
    namespace,
    applications: [name],
    tab: "instances",
    reason: service.protected
      ? "Many instances stopped sending heartbeats at once, so protection is active."
      : reason,
    subject: { name: `Service ${name}`, to: serviceAddress(namespace, name) },
  };
}
