import { Button } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { Link, useParams } from "react-router";
import { resourceIn } from "../api/permissions";
import { Allowed } from "../ui/Allowed";
import { ConfirmByName } from "../ui/ConfirmByName";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { RowActions } from "../ui/RowActions";
import { Screen } from "../ui/Screen";
import { deleteWebhook, useWebhooks, WEBHOOKS, webhooksAddress, type Webhook } from "./api";
import { WebhookForm } from "./WebhookForm";
import { WebhookStatus } from "./WebhookStatus";

type OpenDialog =
  | { readonly kind: "save"; readonly webhook?: Webhook }
  | { readonly kind: "delete"; readonly webhook: Webhook };

/** Lists the webhooks of a namespace. */
export function WebhooksPage() {
  const { namespace = "" } = useParams();
  const webhooks = useWebhooks(namespace);
  const client = useQueryClient();
  const [dialog, setDialog] = useState<OpenDialog>();
  const close = () => setDialog(undefined);
  return (
    <Screen
      title="Webhooks"
      actions={
        <Allowed verb="admin" on={resourceIn(namespace)}>
          <Button onClick={() => setDialog({ kind: "save" })}>New webhook</Button>
        </Allowed>
      }
    >
      <Loaded query={webhooks}>
        {(all) =>
          all.length === 0 ? (
            <EmptyHelp title="No webhooks">
              A webhook reports publications, reviews, halted rollouts, failed Git syncs and
              services without a healthy instance to your own server or to a chat channel.
            </EmptyHelp>
          ) : (
            <WebhookTable namespace={namespace} webhooks={all} onOpen={setDialog} />
          )
        }
      </Loaded>
      {dialog?.kind === "save" && (
        <WebhookForm namespace={namespace} webhook={dialog.webhook} onClose={close} />
      )}
      {dialog?.kind === "delete" && (
        <ConfirmByName
          title={`Delete webhook ${dialog.webhook.name}?`}
          name={dialog.webhook.name}
          action="Delete"
          onConfirm={async () => {
            await deleteWebhook(namespace, dialog.webhook);
            await client.invalidateQueries({ queryKey: [WEBHOOKS] });
            notify(`Webhook ${dialog.webhook.name} deleted`);
          }}
          onClose={close}
        >
          <p>Its pending events and its delivery log are deleted too.</p>
        </ConfirmByName>
      )}
    </Screen>
  );
}

function WebhookTable({
  namespace,
  webhooks,
  onOpen,
}: {
  namespace: string;
  webhooks: readonly Webhook[];
  onOpen: (dialog: OpenDialog) => void;
}) {
  return (
    <Table aria-label="Webhooks" variant="compact">
      <Thead>
        <Tr>
          <Th>Webhook</Th>
          <Th>URL</Th>
          <Th>Events</Th>
          <Th>Status</Th>
          <Th screenReaderText="Actions" />
        </Tr>
      </Thead>
      <Tbody>
        {webhooks.map((webhook) => (
          <Tr key={webhook.name}>
            <Td dataLabel="Webhook">
              <Link to={`${webhooksAddress(namespace)}/${encodeURIComponent(webhook.name)}`}>
                {webhook.name}
              </Link>
            </Td>
            <Td dataLabel="URL" modifier="breakWord">
              <div>
                <span className="muster-mono">{webhook.url ?? `${webhook.origin}/…`}</span>
                <div className="muster-subtle">
                  {webhook.format === "slack" ? "Slack" : "JSON"},{" "}
                  {webhook.signed ? "signed" : "not signed"}
                </div>
              </div>
            </Td>
            <Td dataLabel="Events">{webhook.events.join(", ") || "all"}</Td>
            <Td dataLabel="Status" modifier="breakWord">
              <div>
                <WebhookStatus webhook={webhook} />
                <div className="muster-subtle">{webhook.error ?? webhook.failure}</div>
              </div>
            </Td>
            <Td isActionCell>
              <RowActions
                name={webhook.name}
                onEdit={() => onOpen({ kind: "save", webhook })}
                onDelete={() => onOpen({ kind: "delete", webhook })}
              />
            </Td>
          </Tr>
        ))}
      </Tbody>
    </Table>
  );
}
