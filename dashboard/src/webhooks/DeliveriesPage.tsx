import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useParams } from "react-router";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { RelativeTime } from "../ui/time";
import { useRouteName } from "../ui/useRouteName";
import {
  testWebhook,
  useDeliveries,
  useWebhooks,
  WEBHOOKS,
  webhooksAddress,
  type Delivery,
} from "./api";
import { WebhookStatus } from "./WebhookStatus";

/** Shows a webhook's pending and recent deliveries, and sends test events. */
export function DeliveriesPage() {
  const { namespace = "" } = useParams();
  const name = useRouteName("ns/:namespace/webhooks");
  const webhook = useWebhooks(namespace).data?.find((each) => each.name === name);
  const deliveries = useDeliveries(namespace, name);
  const client = useQueryClient();
  const testing = useMutation({
    mutationFn: () => testWebhook(namespace, name),
    onSuccess: () => client.invalidateQueries({ queryKey: [WEBHOOKS] }),
  });
  return (
    <Screen
      title={name}
      breadcrumbs={[["Webhooks", webhooksAddress(namespace)]]}
      labels={webhook && <WebhookStatus webhook={webhook} />}
      actions={
        webhook && (
          <Button isDisabled={testing.isPending} onClick={() => testing.mutate()}>
            Send test event
          </Button>
        )
      }
    >
      {testing.error && <ProblemAlert problem={testing.error} />}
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
                  <DeliveryRow key={delivery.id} delivery={delivery} />
                ))}
              </Tbody>
            </Table>
          )
        }
      </Loaded>
    </Screen>
  );
}

function DeliveryRow({ delivery }: { delivery: Delivery }) {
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
          </Label>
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
