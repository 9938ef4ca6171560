import { useQuery } from "@tanstack/react-query";
import { call, get, getAll, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";

export type Webhook = Schemas["WebhookInfo"];
export type Delivery = Schemas["WebhookDelivery"];

export const WEBHOOKS = "webhooks";

/** Deliveries are polled, because a namespace's administrator may not watch their tree nodes. */
const POLL_MILLIS = 2_000;

/** More than a full queue and a full log. */
const DELIVERIES_MAX = 2_000;

/** The filters that the form offers, with their descriptions. */
export const EVENT_GROUPS = [
  ["config.*", "Publications and deletions"],
  ["review.*", "Change requests and reviews"],
  ["rollout.*", "Halted rollouts"],
  ["source.*", "Failed Git syncs"],
  ["service.*", "Services that are down or recover"],
] as const;

function path(namespace: string, name?: string): string {
  const all = `namespaces/${encodeURIComponent(namespace)}/webhooks`;
  return name === undefined ? all : `${all}/${encodeURIComponent(name)}`;
}

export function webhooksAddress(namespace: string): string {
  return `/ns/${encodeURIComponent(namespace)}/webhooks`;
}

export function useWebhooks(namespace: string) {
  return useQuery({
    queryKey: [WEBHOOKS, namespace],
    queryFn: async ({ signal }) =>
      (await get<Schemas["WebhookList"]>(path(namespace), { signal })).webhooks,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useDeliveries(namespace: string, name: string) {
  const deliveries = `${path(namespace, name)}/deliveries`;
  return useQuery({
    queryKey: [WEBHOOKS, namespace, name],
    queryFn: async ({ signal }) =>
      (await getAll<Delivery>(deliveries, "deliveries", { signal, max: DELIVERIES_MAX })).entries,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

/** Creates the webhook if `revision` is 0. Otherwise changes it if still at that revision. */
export function saveWebhook(
  namespace: string,
  name: string,
  revision: number,
  body: Schemas["WebhookBody"],
) {
  return call("PUT", path(namespace, name), { body, ifRevision: revision });
}

export function deleteWebhook(namespace: string, { name, revision }: Webhook) {
  return call("DELETE", path(namespace, name), { ifRevision: revision });
}

export function testWebhook(namespace: string, name: string) {
  return call("POST", `${path(namespace, name)}/test`);
}
