import { Button, FormSection } from "@patternfly/react-core";
import { transportOf, type RemoteDraft, type RepositoryDraft } from "./draft";
import { useFields } from "./useFields";

export const KEPT = "Leave empty to keep the stored one.";

/** The address, credentials and files of a repository. */
export function RemoteFields({
  draft,
  onChange,
}: {
  draft: RemoteDraft;
  onChange: (draft: RemoteDraft) => void;
}) {
  const { field, checkbox } = useFields(draft, onChange);
  const transport = transportOf(draft.url);
  const keptCredential = draft.hasCredential
    ? `${KEPT} Enter it again if you change the connection, the labels or which files are read.`
    : "";
  return (
    <>
      {field("url", "Repository URL", "https://, ssh://, git:// or git@host:path")}
      {transport === "http" && (
        <>
          {field("username", "Username")}
          {field("token", "Access token", keptCredential, "password")}
          {draft.hasCredential && checkbox("removesToken", "Remove the stored token")}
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
      {field("pin", "Pinned commit", "A full commit id. Empty for the newest commit")}
      {field("folder", "Repository folder", "Empty for the whole repository")}
      {field("exclude", "Excluded files", "One pattern per line, as in .gitignore", "lines")}
    </>
  );
}

/** The fields of a further repository, whose position among all of them starts at 2. */
export function RepositoryFields({
  position,
  draft,
  onChange,
  onRemove,
}: {
  position: number;
  draft: RepositoryDraft;
  onChange: (draft: RepositoryDraft) => void;
  onRemove: () => void;
}) {
  const { field } = useFields(draft, onChange);
  return (
    <FormSection title={`Repository ${position}`} titleElement="h2">
      {field("name", "Name", "Its items are in the folder @name")}
      {field(
        "patterns",
        "Applications",
        "Those that read it instead of the layer before it, such as pay* cart/prod. Empty for a layer below the earlier ones",
      )}
      <RemoteFields draft={draft} onChange={(remote) => onChange({ ...draft, ...remote })} />
      <Button variant="link" isInline isDanger onClick={onRemove}>
        Remove repository {position}
      </Button>
    </FormSection>
  );
}
