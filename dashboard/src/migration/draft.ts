import type { BridgeBody } from "./api";

/** The values of the form's fields. */
export const EMPTY_DRAFT = {
  name: "",
  type: "eureka",
  url: "",
  credential: "",
  caCertificate: "",
  direction: "both",
  services: "",
  datacenter: "",
  remoteNamespace: "",
  group: "",
  prefixes: "",
};

export type Draft = typeof EMPTY_DRAFT;

/** A bridge is named after its type, unless the user chooses a name. */
export function nameOf(draft: Draft): string {
  return draft.name.trim() || draft.type;
}

export function usesHttps(draft: Draft): boolean {
  return /https:\/\//i.test(draft.url);
}

function listOf(text: string): string[] {
  return text
    .split(",")
    .map((each) => each.trim())
    .filter((each) => each !== "");
}

/** Builds the request, without empty fields and those that the form hides for this type. */
export function bodyOf(draft: Draft, followsConfig: boolean): BridgeBody {
  const { type, credential, datacenter, remoteNamespace, group } = draft;
  const services = listOf(draft.services);
  const caCertificate = usesHttps(draft) ? draft.caCertificate.trim() : "";
  return {
    type: type as BridgeBody["type"],
    url: listOf(draft.url).join(","),
    direction: draft.direction as BridgeBody["direction"],
    ...(services.length > 0 && { services }),
    ...(credential !== "" && { credential }),
    ...(caCertificate !== "" && { caCertificate }),
    ...(type === "consul" && datacenter !== "" && { datacenter }),
    ...(type === "nacos" && remoteNamespace !== "" && { remoteNamespace }),
    ...(type === "nacos" && group !== "" && { group }),
    ...(type !== "eureka" && followsConfig && { config: { prefixes: listOf(draft.prefixes) } }),
  };
}
