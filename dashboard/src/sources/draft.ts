import type { Schemas } from "../api/http";
import type { Source, SourceBody } from "./api";

type Repository = Schemas["FurtherRepository"];

/** The fields that every repository has. Credentials start empty, which keeps the stored ones. */
function remoteOf(stored: Source | Repository | null) {
  return {
    url: stored?.url ?? "",
    ref: stored?.ref ?? "main",
    pin: stored?.pin ?? "",
    folder: stored?.folder ?? "",
    exclude: stored?.exclude.join("\n") ?? "",
    username: stored?.username ?? "",
    token: "",
    caCertificate: stored?.caCertificate ?? "",
    sshKey: "",
    hostKeys: stored?.hostKeys ?? "",
    hasCredential: stored?.hasCredential ?? false,
    removesToken: false,
  };
}

/** The fields of a further repository. */
export function repositoryOf(stored: Repository | null) {
  return {
    ...remoteOf(stored),
    name: stored?.name ?? "",
    patterns: stored?.patterns.join(" ") ?? "",
  };
}

/** The state of the form's fields. */
export function draftOf(source: Source | null) {
  return {
    ...remoteOf(source),
    into: source?.into ?? "",
    charset: source?.charset.join("\n") ?? "",
    intervalSeconds: String(source?.intervalSeconds ?? 30),
    labels: source?.labels.join(" ") ?? "",
    labelsMax: String(source?.labelsMax ?? 100),
    repositories: source?.repositories.map(repositoryOf) ?? [],
    webhookSecret: "",
    removesWebhookSecret: false,
    overtaking: source?.overtaking ?? true,
    /** Has the options that the form lacks, which a save must keep. */
    storedRollout: source?.rollout,
    steps: source?.rollout?.steps ?? "",
    where: source?.rollout?.where ?? "",
    failures: String(source?.rollout?.failures ?? 0),
    service: source?.rollout?.service ?? "",
  };
}

export type RemoteDraft = ReturnType<typeof remoteOf>;
export type RepositoryDraft = ReturnType<typeof repositoryOf>;
export type Draft = ReturnType<typeof draftOf>;

/** Returns the kind of credential that a URL takes. */
export function transportOf(url: string): "http" | "ssh" | "none" {
  if (/^\s*https?:/i.test(url)) return "http";
  return /^\s*(ssh:|[\w.-]+@)/i.test(url) ? "ssh" : "none";
}

function split(text: string, separator: string | RegExp): string[] {
  return text.split(separator).filter((part) => part.trim() !== "");
}

/** Leaves out the fields that the form hides for this URL. */
function remoteBody(draft: RemoteDraft) {
  const { folder, username, token, caCertificate, sshKey, hostKeys } = draft;
  const transport = transportOf(draft.url);
  return {
    url: draft.url.trim(),
    ref: draft.ref.trim() || "HEAD",
    pin: draft.pin.trim(),
    folder,
    exclude: split(draft.exclude, "\n"),
    ...(transport === "http" && { username, caCertificate }),
    ...(transport === "http" && (token !== "" || draft.removesToken) && { token }),
    ...(transport === "ssh" && { hostKeys, ...(sshKey !== "" && { sshKey }) }),
  };
}

export function bodyOf(draft: Draft): SourceBody {
  const { into, webhookSecret, steps, where, service } = draft;
  const labels = split(draft.labels, /\s/);
  return {
    ...remoteBody(draft),
    into,
    charset: split(draft.charset, "\n"),
    intervalSeconds: Number(draft.intervalSeconds),
    overtaking: draft.overtaking,
    ...(labels.length > 0 && { labels, labelsMax: Number(draft.labelsMax) }),
    repositories: draft.repositories.map((repository) => ({
      ...remoteBody(repository),
      name: repository.name.trim(),
      patterns: split(repository.patterns, /\s/),
    })),
    ...((webhookSecret !== "" || draft.removesWebhookSecret) && { webhookSecret }),
    ...(steps !== "" && {
      rollout: {
        ...(steps !== "none" && draft.storedRollout),
        steps,
        where,
        service,
        failures: Number(draft.failures),
      },
    }),
  };
}
