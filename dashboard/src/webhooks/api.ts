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
  ["rollout.*", "Rollouts that halt or are aborted"],
  ["source.*", "Git syncs that fail or recover"],
  ["service.*", "Services that are down or recover"],
] as const;

const WEBHOOK = "namespaces/{namespace}/webhooks/{webhook}";

export function webhooksAddress(namespace: string): string {
  return `/ns/${encodeURIComponent(namespace)}/webhooks`;
}

export function useWebhooks(namespace: string) {
  return useQuery({
    queryKey: [WEBHOOKS, namespace],
    queryFn: async ({ signal }) =>
      (await get("namespaces/{namespace}/webhooks", { path: { namespace }, signal })).webhooks,
    refetchInterval: pollEvery(POLL_MILLIS),
  });
}

export function useDeliveries(namespace: string, name: string) {
  const options = { path: { namespace, webhook: name }, max: DELIVERIES_MAX };
  return useQuery({
    queryKey: [WEBHOOKS, namespace, name],
    queryFn: async ({ signal }) =>
      (await getAll(`${WEBHOOK}/deliveries`, "deliveries", { ...options, signal })).entries,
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
  return call("PUT", WEBHOOK, { path: { namespace, webhook: name }, body, ifRevision: revision });
}

export function deleteWebhook(namespace: string, { name, revision }: Webhook) {
  return call("DELETE", WEBHOOK, { path: { namespace, webhook: name }, ifRevision: revision });
}

export function testWebhook(namespace: string, name: string) {
  return call("POST", `${WEBHOOK}/test`, { path: { namespace, webhook: name } });
}

export function getWebhook(namespace: string, name: string) {
  return get(WEBHOOK, { path: { namespace, webhook: name } });
}

export function retryWebhook(namespace: string, name: string) {
  return call("POST", `${WEBHOOK}/retry`, { path: { namespace, webhook: name } });
}

export function resendDelivery(namespace: string, name: string, id: string) {
  return call("POST", `${WEBHOOK}/deliveries/{id}/resend`, {
    path: { namespace, webhook: name, id },
  });
}
