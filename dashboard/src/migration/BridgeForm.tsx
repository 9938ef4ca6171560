import {
  Checkbox,
  FormGroup,
  FormSelect,
  FormSelectOption,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useId, useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { useCreateBridge } from "./api";
import {
  bodyOf,
  EMPTY_DRAFT,
  fillsObjects,
  hasSetting,
  isComplete,
  isStandby,
  nameOf,
  usesHttps,
  type Draft,
} from "./draft";

type Flag = "followsConfig" | "followsAccess" | "configMaps" | "secrets";
type Text = Exclude<keyof Draft, Flag>;

const TYPES = {
  eureka: "Eureka",
  consul: "Consul",
  nacos: "Nacos",
  muster: "Muster in another region",
  kubernetes: "Kubernetes",
};
const DIRECTIONS = {
  both: "Both ways",
  import: "Into this cluster only",
  export: "From this cluster only",
};

const URL_HELP = "Must be allowed by muster.outbound.allow. Separate several servers with commas";
const PASSWORD_HELP = "USER:PASSWORD, if needed";

/** An example URL, and the help for the fields whose meaning depends on the type. */
const HELP: Readonly<Record<string, { url: string; credential: string; namespace?: string }>> = {
  eureka: { url: "http://eureka.internal:8761/eureka", credential: PASSWORD_HELP },
  consul: { url: "http://consul.internal:8500", credential: "An ACL token, if needed" },
  nacos: {
    url: "http://nacos.internal:8848/nacos",
    credential: PASSWORD_HELP,
    namespace: "Its ID. Empty for the public namespace",
  },
  muster: {
    url: "https://muster.eu.internal:8443",
    credential: "A token of the other region, if needed",
    namespace: "Empty for the same name",
  },
  kubernetes: {
    url: "https://kubernetes.internal:6443",
    credential: "A service account's token. Empty for that of Muster's pod",
    namespace: "Required",
  },
};

/** Creates a bridge. It rejects the existing names, because the request would replace those. */
export function BridgeForm({
  namespace,
  existing,
  type = EMPTY_DRAFT.type,
  onClose,
}: {
  namespace: string;
  existing: readonly string[];
  /** The type that is selected at first. */
  type?: string;
  onClose: () => void;
}) {
  const id = useId();
  const [draft, setDraft] = useState({ ...EMPTY_DRAFT, type });
  const help = HELP[draft.type];
  const isKubernetes = draft.type === "kubernetes";
  const create = useCreateBridge(namespace);
  const name = nameOf(draft);
  const isTaken = existing.includes(name) && !create.isPending && !create.isSuccess;

  const input = (key: Text) => ({
    id: id + key,
    value: draft[key],
    onChange: (_: unknown, value: string) => setDraft({ ...draft, [key]: value }),
  });
  const text = (key: Text, label: string, hint = "", placeholder = "") => (
    <FormGroup label={label} fieldId={id + key}>
      <TextInput
        {...input(key)}
        type={key === "credential" ? "password" : "text"}
        autoComplete={key === "credential" ? "new-password" : "off"}
        spellCheck={false}
        placeholder={placeholder}
      />
      {hint !== "" && <Hint>{hint}</Hint>}
      {key === "name" && isTaken && <Hint variant="error">This bridge already exists.</Hint>}
    </FormGroup>
  );
  const select = (key: Text, label: string, options: Record<string, string>) => (
    <FormGroup label={label} fieldId={id + key}>
      <FormSelect {...input(key)}>
        {Object.entries(options).map(([value, option]) => (
          <FormSelectOption key={value} value={value} label={option} />
        ))}
      </FormSelect>
    </FormGroup>
  );
  const flag = (key: Flag, label: string, description: string) => (
    <Checkbox
      id={id + key}
      label={label}
      description={description}
      isChecked={draft[key]}
      onChange={(_, isChecked) => setDraft({ ...draft, [key]: isChecked })}
    />
  );

  return (
    <FormDialog
      title="Create a bridge"
      action="Create"
      isReady={isComplete(draft) && !isTaken}
      mutation={create}
      onSubmit={() => create.mutate({ name, body: bodyOf(draft) }, { onSuccess: onClose })}
      onClose={onClose}
    >
      {select("type", "Registry", TYPES)}
      {text(
        "url",
        "URL",
        isKubernetes ? `Empty for the cluster that Muster runs in. ${URL_HELP}` : URL_HELP,
        help?.url,
      )}
      {usesHttps(draft) && (
        <FormGroup label="CA certificate" fieldId={`${id}caCertificate`}>
          <TextArea {...input("caCertificate")} spellCheck={false} resizeOrientation="vertical" />
          <Hint>Only for a private CA, as PEM</Hint>
        </FormGroup>
      )}
      {text("name", "Name", "", draft.type)}
      {text("credential", "Credential", help?.credential)}
      {hasSetting(draft, "direction") && select("direction", "Copy instances", DIRECTIONS)}
      {text("services", "Services", "Names or patterns, such as cart, pay*. Empty for all")}
      {hasSetting(draft, "datacenter") &&
        text("datacenter", "Datacenter", "Empty for the agent's own")}
      {hasSetting(draft, "remoteNamespace") &&
        text("remoteNamespace", "Remote namespace", help?.namespace)}
      {hasSetting(draft, "group") && text("group", "Group", "Empty for all groups")}
      {hasSetting(draft, "config") && (
        <>
          {flag(
            "followsConfig",
            "Follow configuration",
            "Copies keys to this cluster and keeps them up to date until you cut over.",
          )}
          {draft.followsConfig &&
            text("prefixes", "Key prefixes", "Comma-separated. Empty for all keys")}
          {isStandby(draft) &&
            flag(
              "followsAccess",
              "Follow roles, tokens and credentials",
              "Needs admin on /access here, and a token with admin on /standby there.",
            )}
        </>
      )}
      {isKubernetes && (
        <>
          {text("labelSelector", "Label selector", "Such as team=shop. Empty for all")}
          {flag(
            "configMaps",
            "Write ConfigMaps",
            "Keeps applications' configuration in ConfigMaps.",
          )}
          {flag("secrets", "Write Secrets", "Keeps configuration with secrets in Secrets.")}
          {fillsObjects(draft) &&
            text("applications", "Applications", "Names or patterns to write. Empty for all")}
        </>
      )}
    </FormDialog>
  );
}
