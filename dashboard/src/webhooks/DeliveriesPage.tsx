import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useParams } from "react-router";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { RelativeTime } from "../ui/time";
import { useRouteName } from "../ui/useRouteName";
import {
  resendDelivery,
  retryWebhook,
  testWebhook,
  useDeliveries,
  useWebhooks,
  WEBHOOKS,
  webhooksAddress,
  type Delivery,
} from "./api";
import { WebhookStatus } from "./WebhookStatus";

/** Shows a webhook's pending and recent deliveries, and sends events now, again or as a test. */
export function DeliveriesPage() {
  const { namespace = "" } = useParams();
  const name = useRouteName("ns/:namespace/webhooks");
  const webhook = useWebhooks(namespace).data?.find((each) => each.name === name);
  const deliveries = useDeliveries(namespace, name);
  const client = useQueryClient();
  const sending = useMutation({
    mutationFn: (request: () => Promise<unknown>) => request(),
    onSettled: () => client.invalidateQueries({ queryKey: [WEBHOOKS] }),
  });
  const sends = (request: () => Promise<unknown>) => ({
    isDisabled: sending.isPending,
    onClick: () => sending.mutate(request),
  });
  return (
    <Screen
      title={name}
      breadcrumbs={[["Webhooks", webhooksAddress(namespace)]]}
      labels={webhook && <WebhookStatus webhook={webhook} />}
      actions={
        webhook && (
          <>
            {(webhook.pending > 0 || webhook.disabled) && (
              <Button variant="secondary" {...sends(() => retryWebhook(namespace, name))}>
                Retry now
              </Button>
            )}
            <Button {...sends(() => testWebhook(namespace, name))}>Send test event</Button>
          </>
        )
      }
    >
      {sending.error && <ProblemAlert problem={sending.error} />}
      <Loaded query={deliveries}>
        {(all) =>
          all.length === 0 ? (
            <EmptyHelp title="No deliveries yet">Send a test event to try the receiver.</EmptyHelp>
          ) : (
            <Table aria-label="Deliveries" variant="compact">
              <Thead>
                <Tr>
                  <Th width={50}>Event</Th>
                  <Th>Time</Th>
                  <Th>Status</Th>
                  <Th>Latest attempt</Th>
                </Tr>
              </Thead>
              <Tbody>
                {all.map((delivery) => (
                  <DeliveryRow key={delivery.id} delivery={delivery}>
                    {delivery.status === "failed" && (
                      <Button
                        variant="link"
                        isInline
                        {...sends(() => resendDelivery(namespace, name, delivery.id))}
                      >
                        Send again
                      </Button>
                    )}
                  </DeliveryRow>
                ))}
              </Tbody>
            </Table>
          )
        }
      </Loaded>
    </Screen>
  );
}

function DeliveryRow({ delivery, children }: { delivery: Delivery; children: ReactNode }) {
  const { status, attempts, attempted } = delivery;
  const color = status === "delivered" ? "green" : status === "failed" ? "red" : "blue";
  return (
    <Tr>
      <Td dataLabel="Event" modifier="breakWord">
        <div>
          {delivery.summary}
          <div className="muster-subtle muster-mono">
            {delivery.type} {delivery.id}
          </div>
        </div>
      </Td>
      <Td dataLabel="Time">
        <RelativeTime at={delivery.created} />
      </Td>
      <Td dataLabel="Status">
        <span>
          <Label isCompact color={color}>
            {status}
          </Label>{" "}
          {children}
        </span>
      </Td>
      <Td dataLabel="Latest attempt" modifier="breakWord">
        {attempted === undefined ? (
          "none yet"
        ) : (
          <div>
            {delivery.error ?? `HTTP ${delivery.httpStatus}`}
            <div className="muster-subtle">
              attempt {attempts}, <RelativeTime at={attempted} />
            </div>
          </div>
        )}
      </Td>
    </Tr>
  );
}
