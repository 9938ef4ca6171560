import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { useSaveSource, type Source } from "./api";
import { bodyOf, draftOf, repositoryOf, type RepositoryDraft } from "./draft";
import { DryRun } from "./DryRun";
import { KEPT, RemoteFields, RepositoryFields } from "./RepositoryFields";
import { useFields } from "./useFields";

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
  const [draft, setDraft] = useState(() => draftOf(source));
  const { field, checkbox } = useFields(draft, setDraft);
  const save = useSaveSource(namespace);
  const body = bodyOf(draft);
  const { repositories } = draft;
  const setRepositories = (changed: RepositoryDraft[]) =>
    setDraft({ ...draft, repositories: changed });

  return (
    <FormDialog
      title={source ? "Edit Git source" : "Connect a repository"}
      action="Save and sync"
      isReady={body.url !== ""}
      mutation={save}
      onSubmit={() => save.mutate(body, { onSuccess: onClose })}
      onClose={onClose}
    >
      <RemoteFields draft={draft} onChange={(remote) => setDraft({ ...draft, ...remote })} />
      {field("into", "Namespace folder", "Empty for the whole namespace")}
      {field("labels", "Spring labels", "Further branches and tags, such as * or release/* !*-rc")}
      {body.labels && field("labelsMax", "Maximum number of labels", "", "number")}
      {field("intervalSeconds", "Polling interval in seconds", "", "number")}
      {field(
        "webhookSecret",
        "Webhook secret",
        source?.hasWebhookSecret ? KEPT : "Lets your Git host start a sync after each push",
        "password",
      )}
      {source?.hasWebhookSecret && checkbox("removesWebhookSecret", "Remove the stored secret")}
      {field("steps", "Canary steps", "Such as 10:5m,50:30m,100. Empty for all clients at once")}
      {draft.steps !== "" && (
        <>
          {field("where", "Canary clients", "A label selector, such as zone = a")}
          {field("failures", "Tolerated failures", "", "number")}
          {field("service", "Service that must stay healthy")}
        </>
      )}
      {checkbox("overtaking", "Let a commit that has been tried overtake earlier ones")}
      {repositories.map((repository, index) => (
        <RepositoryFields
          key={index}
          position={index + 2}
          draft={repository}
          onChange={(changed) => setRepositories(repositories.with(index, changed))}
          onRemove={() => setRepositories(repositories.toSpliced(index, 1))}
        />
      ))}
      <Button
        variant="link"
        isInline
        onClick={() => setRepositories([...repositories, repositoryOf(null)])}
      >
        Add a repository
      </Button>
      <Alert
        isInline
        isPlain
        component="p"
        variant="warning"
        title={`A sync deletes the items in ${draft.into || namespace} that have no file, except secrets and excluded ones.`}
      />
      <DryRun namespace={namespace} body={body} />
    </FormDialog>
  );
}
