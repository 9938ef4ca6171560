import type { Source, SourceBody } from "./api";

/** The text of the form's fields. Credentials start empty, which keeps the stored ones. */
export function draftOf(source: Source | null) {
  return {
    url: source?.url ?? "",
    ref: source?.ref ?? "main",
    folder: source?.folder ?? "",
    into: source?.into ?? "",
    intervalSeconds: String(source?.intervalSeconds ?? 30),
    username: source?.username ?? "",
    token: "",
    caCertificate: source?.caCertificate ?? "",
    sshKey: "",
    hostKeys: source?.hostKeys ?? "",
    webhookSecret: "",
    steps: source?.rollout?.steps ?? "",
    where: source?.rollout?.where ?? "",
    failures: String(source?.rollout?.failures ?? 0),
    service: source?.rollout?.service ?? "",
  };
}

export type Draft = ReturnType<typeof draftOf>;

/** The stored credentials that the user chose to remove. */
export interface Removals {
  readonly token: boolean;
  readonly webhookSecret: boolean;
}

/** Returns the kind of credential that a URL takes. */
export function transportOf(url: string): "http" | "ssh" | "none" {
  if (/^\s*https?:/i.test(url)) return "http";
  return /^\s*(ssh:|[\w.-]+@)/i.test(url) ? "ssh" : "none";
}

/** Builds the request, without the fields that the form hides for this URL. */
export function bodyOf(draft: Draft, remove: Removals): SourceBody {
  const { folder, into, username, token, caCertificate, sshKey, hostKeys, webhookSecret } = draft;
  const { steps, where, service } = draft;
  const transport = transportOf(draft.url);
  return {
    url: draft.url.trim(),
    ref: draft.ref.trim() || "HEAD",
    folder,
    into,
    intervalSeconds: Number(draft.intervalSeconds),
    ...(transport === "http" && { username, caCertificate }),
    ...(transport === "http" && (token !== "" || remove.token) && { token }),
    ...(transport === "ssh" && { hostKeys, ...(sshKey !== "" && { sshKey }) }),
    ...((webhookSecret !== "" || remove.webhookSecret) && { webhookSecret }),
    ...(steps !== "" && { rollout: { steps, where, service, failures: Number(draft.failures) } }),
  };
}
