import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { useCheckedWrite } from "../ui/harms/useCheckedWrite";
import { syncSubject, usePreviewSource, useSourceWrites, type Source } from "./api";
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
  const body = bodyOf(draft);
  const preview = usePreviewSource(namespace);
  // A preview disappears with its settings.
  const isPreviewed = JSON.stringify(preview.variables) === JSON.stringify(body);
  const previewed = isPreviewed ? preview.data : undefined;
  const { save } = useSourceWrites(namespace);
  const saving = useCheckedWrite({
    subject: [body, previewed?.result.commit, source && syncSubject(source)],
    known: { verdict: previewed?.verdict, reload: () => preview.mutate(body) },
    write: (allow) => save(body, allow),
    onDone: onClose,
  });
  const { repositories } = draft;
  const setRepositories = (changed: RepositoryDraft[]) =>
    setDraft({ ...draft, repositories: changed });

  return (
    <FormDialog
      title={source ? "Edit Git source" : "Connect a repository"}
      action="Save and sync"
      isReady={body.url !== ""}
      mutation={saving}
      check={saving}
      onSubmit={saving.submit}
      onClose={onClose}
    >
      <RemoteFields draft={draft} onChange={(remote) => setDraft({ ...draft, ...remote })} />
      {field("into", "Namespace folder", "Empty for the whole namespace")}
      {field(
        "charset",
        "Charsets",
        "For files that are not UTF-8, one per line, such as *.properties ISO-8859-1",
        "lines",
      )}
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
      <DryRun
        plan={previewed?.result}
        error={isPreviewed ? preview.error : null}
        isPending={preview.isPending}
        isReady={body.url !== ""}
        onPreview={() => preview.mutate(body)}
      />
    </FormDialog>
  );
}
