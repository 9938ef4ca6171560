import { Checkbox, FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ConcurrentChange } from "../ui/ConcurrentChange";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { NameField } from "../ui/NameField";
import { notify } from "../ui/notices";
import { reveal } from "../ui/reveal";
import { useConflict } from "../ui/useConflict";
import { EVENT_GROUPS, getWebhook, saveWebhook, WEBHOOKS, type Webhook } from "./api";

/** Creates or edits a webhook. A credential that is left empty keeps its stored value. */
export function WebhookForm({
  namespace,
  webhook,
  onClose,
}: {
  namespace: string;
  webhook: Webhook | undefined;
  onClose: () => void;
}) {
  const wasSlack = webhook?.format === "slack";
  const [name, setName] = useState(webhook?.name ?? "");
  const [url, setUrl] = useState(webhook?.url ?? "");
  const [isSlack, setSlack] = useState(wasSlack);
  const [events, setEvents] = useState(webhook?.events ?? []);
  const [secret, setSecret] = useState("");
  const [stopSigning, setStopSigning] = useState(false);
  const keepsUrl = wasSlack && isSlack;
  const secretPlaceholder = webhook?.signed ? "Unchanged" : "Optional";
  const needsSecret = webhook?.signed === true && !stopSigning && url !== (webhook.url ?? "");
  const client = useQueryClient();
  const conflict = useConflict(webhook, () => getWebhook(namespace, name));
  const saving = useMutation({
    mutationFn: () =>
      saveWebhook(namespace, name, conflict.base?.revision ?? 0, {
        format: isSlack ? "slack" : "standard",
        events,
        ...(url !== "" && { url }),
        ...(stopSigning ? { secret: "" } : secret !== "" && { secret }),
      }),
    onError: conflict.onError,
    onSettled: () => client.invalidateQueries({ queryKey: [WEBHOOKS] }),
    onSuccess: () => {
      notify(`Webhook ${name} saved`);
      onClose();
    },
  });
  // Filters that were set through the API stay visible, so that they can be removed.
  const otherFilters = (webhook?.events ?? [])
    .filter((filter) => !EVENT_GROUPS.some(([group]) => group === filter))
    .map((filter) => [filter, filter] as const);
  return (
    <FormDialog
      title={webhook === undefined ? "New webhook" : `Edit ${webhook.name}`}
      action={webhook === undefined ? "Create" : "Save"}
      isReady={
        !conflict.newer &&
        name !== "" &&
        (url !== "" || keepsUrl) &&
        (secret !== "" || !needsSecret)
      }
      mutation={conflict.newer ? undefined : saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      {webhook === undefined && (
        <NameField id="webhook-name" placeholder="chat" value={name} onChange={setName} />
      )}
      <FormGroup label="URL" fieldId="webhook-url" isRequired={!keepsUrl}>
        <TextInput
          id="webhook-url"
          autoComplete="off"
          spellCheck={false}
          placeholder={keepsUrl ? "Unchanged" : "https://ci.example.org/muster"}
          value={url}
          onChange={(_, value) => {
            setUrl(value.trim());
            if (value.includes("//hooks.slack.com/")) setSlack(true);
          }}
        />
      </FormGroup>
      <Checkbox
        id="webhook-slack"
        label="Send Slack-compatible messages"
        description="The address is stored encrypted, and is not shown again"
        isChecked={isSlack}
        onChange={(_, checked) => setSlack(checked)}
      />
      <FormGroup role="group" isStack label="Events" fieldId="webhook-events">
        {[...EVENT_GROUPS, ...otherFilters].map(([filter, label]) => (
          <Checkbox
            key={filter}
            id={`webhook-${filter}`}
            label={label}
            isChecked={events.includes(filter)}
            onChange={(_, checked) =>
              setEvents(checked ? [...events, filter] : events.filter((each) => each !== filter))
            }
          />
        ))}
        <Hint>If none is selected, all events are sent.</Hint>
      </FormGroup>
      <FormGroup isStack label="Signing secret" fieldId="webhook-secret" isRequired={needsSecret}>
        <TextInput
          id="webhook-secret"
          type="password"
          autoComplete="new-password"
          placeholder={needsSecret ? "Required for a new URL" : secretPlaceholder}
          isDisabled={stopSigning}
          value={secret}
          onChange={(_, value) => setSecret(value.trim())}
        />
        <Hint>whsec_ followed by the output of openssl rand -base64 32</Hint>
        {webhook?.signed && (
          <Checkbox
            id="webhook-unsigned"
            label="Stop signing"
            isChecked={stopSigning}
            onChange={(_, checked) => setStopSigning(checked)}
          />
        )}
      </FormGroup>
      {conflict.newer && (
        <div ref={reveal}>
          <ConcurrentChange
            action="Keep my changes"
            onAcknowledge={() => {
              saving.reset();
              conflict.accept();
            }}
          >
            Nothing was saved. If you save again, the settings in this form replace the new ones.
          </ConcurrentChange>
        </div>
      )}
    </FormDialog>
  );
}
