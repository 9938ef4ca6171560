import {
  Alert,
  Checkbox,
  FormGroup,
  FormHelperText,
  HelperText,
  HelperTextItem,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useId, useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { useSaveSource, type Source } from "./api";
import { bodyOf, draftOf, transportOf, type Draft, type Removals } from "./draft";

const KEPT = "Leave empty to keep the stored one.";

/** Creates or edits a namespace's source. */
export function SourceForm({
  namespace,
  source,
  onClose,
}: {
  namespace: string;
  source: Source | null;
  onClose: () => void;
}) {
  const id = useId();
  const [draft, setDraft] = useState(() => draftOf(source));
  const [remove, setRemove] = useState<Removals>({ token: false, webhookSecret: false });
  const save = useSaveSource(namespace);
  const transport = transportOf(draft.url);
  const keptCredential = source?.hasCredential ? `${KEPT} Another server needs a new one.` : "";

  const field = (
    name: keyof Draft,
    label: string,
    help = "",
    type: "text" | "password" | "number" | "lines" = "text",
  ) => {
    const input = {
      id: id + name,
      value: draft[name],
      spellCheck: false,
      autoComplete: type === "password" ? "new-password" : "off",
      onChange: (_: unknown, value: string) => setDraft({ ...draft, [name]: value }),
    };
    return (
      <FormGroup label={label} fieldId={input.id}>
        {type === "lines" ? (
          <TextArea {...input} resizeOrientation="vertical" />
        ) : (
          <TextInput {...input} type={type} />
        )}
        {help !== "" && (
          <FormHelperText>
            <HelperText>
              <HelperTextItem>{help}</HelperTextItem>
            </HelperText>
          </FormHelperText>
        )}
      </FormGroup>
    );
  };
  const removal = (name: keyof Removals, label: string) => (
    <Checkbox
      id={`${id}remove-${name}`}
      label={label}
      isChecked={remove[name]}
      onChange={(_, isChecked) => setRemove({ ...remove, [name]: isChecked })}
    />
  );

  return (
    <FormDialog
      title={source ? "Edit Git source" : "Connect a repository"}
      action="Save and sync"
      isReady={draft.url.trim() !== ""}
      mutation={save}
      onSubmit={() => save.mutate(bodyOf(draft, remove), { onSuccess: onClose })}
      onClose={onClose}
    >
      {field("url", "Repository URL", "https://, ssh://, git:// or git@host:path")}
      {transport === "http" && (
        <>
          {field("username", "Username")}
          {field("token", "Access token", keptCredential, "password")}
          {source?.hasCredential && removal("token", "Remove the stored token")}
          {field("caCertificate", "CA certificate", "Only for a private CA, as PEM", "lines")}
        </>
      )}
      {transport === "ssh" && (
        <>
          {field("sshKey", "SSH private key", keptCredential || "Without a passphrase", "lines")}
          {field("hostKeys", "Host keys", "The output of ssh-keyscan for the server", "lines")}
        </>
      )}
      {field("ref", "Branch or tag")}
      {field("folder", "Repository folder", "Empty for the whole repository")}
      {field("into", "Namespace folder", "Empty for the whole namespace")}
      <Alert
        isInline
        isPlain
        component="p"
        variant="warning"
        title={`A sync deletes the items in ${draft.into || namespace} that have no file, except secrets.`}
      />
      {field("intervalSeconds", "Polling interval in seconds", "", "number")}
      {field(
        "webhookSecret",
        "Webhook secret",
        source?.hasWebhookSecret ? KEPT : "Lets your Git host start a sync after each push",
        "password",
      )}
      {source?.hasWebhookSecret && removal("webhookSecret", "Remove the stored secret")}
      {field("steps", "Canary steps", "Such as 10:5m,50:30m,100. Empty for all clients at once")}
      {draft.steps !== "" && (
        <>
          {field("where", "Canary clients", "A label selector, such as zone = a")}
          {field("failures", "Tolerated failures", "", "number")}
          {field("service", "Service that must stay healthy")}
        </>
      )}
    </FormDialog>
  );
}
