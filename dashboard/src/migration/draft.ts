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
  labelSelector: "",
  applications: "",
  followsConfig: false,
  followsAccess: false,
  configMaps: false,
  secrets: false,
};

export type Draft = typeof EMPTY_DRAFT;

type Setting = "direction" | "datacenter" | "remoteNamespace" | "group" | "config";

/** The settings that only some types have. Kubernetes has further ones of its own. */
const SETTINGS: Readonly<Record<string, readonly Setting[]>> = {
  eureka: ["direction"],
  consul: ["direction", "datacenter", "config"],
  nacos: ["direction", "remoteNamespace", "group", "config"],
  muster: ["direction", "remoteNamespace", "config"],
  kubernetes: ["remoteNamespace"],
};

export function hasSetting(draft: Draft, setting: Setting): boolean {
  return SETTINGS[draft.type]?.includes(setting) ?? false;
}

/** A bridge to Kubernetes needs a namespace there, and no URL if Muster runs in that cluster. */
export function isComplete(draft: Draft): boolean {
  return (draft.type === "kubernetes" ? draft.remoteNamespace : draft.url).trim() !== "";
}

/** A bridge is named after its type, unless the user chooses a name. */
export function nameOf(draft: Draft): string {
  return draft.name.trim() || draft.type;
}

export function fillsObjects(draft: Draft): boolean {
  return draft.type === "kubernetes" && (draft.configMaps || draft.secrets);
}

/** Only a bridge that follows a whole namespace of another region can follow its tokens. */
export function isStandby(draft: Draft): boolean {
  return draft.type === "muster" && draft.followsConfig && listOf(draft.prefixes).length === 0;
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
export function bodyOf(draft: Draft): BridgeBody {
  const { type, credential, configMaps, secrets } = draft;
  const shown = (setting: Exclude<Setting, "config">) =>
    hasSetting(draft, setting) ? draft[setting].trim() : "";
  const texts = {
    url: listOf(draft.url).join(","),
    credential,
    caCertificate: usesHttps(draft) ? draft.caCertificate.trim() : "",
    direction: shown("direction"),
    datacenter: shown("datacenter"),
    remoteNamespace: shown("remoteNamespace"),
    group: shown("group"),
    labelSelector: type === "kubernetes" ? draft.labelSelector.trim() : "",
  };
  const services = listOf(draft.services);
  const applications = fillsObjects(draft) ? listOf(draft.applications) : [];
  const followsConfig = hasSetting(draft, "config") && draft.followsConfig;
  return {
    type: type as BridgeBody["type"],
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== "")),
    ...(services.length > 0 && { services }),
    ...(followsConfig && {
      config: {
        prefixes: listOf(draft.prefixes),
        ...(isStandby(draft) && draft.followsAccess && { access: true }),
      },
    }),
    ...(type === "kubernetes" && { configMaps, secrets }),
    ...(applications.length > 0 && { applications }),
  };
}
