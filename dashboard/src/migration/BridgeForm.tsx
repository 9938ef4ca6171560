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
import { bodyOf, EMPTY_DRAFT, nameOf, usesHttps, type Draft } from "./draft";

const TYPES = { eureka: "Eureka", consul: "Consul", nacos: "Nacos" };
const DIRECTIONS = { both: "Both ways", import: "Into Muster only", export: "From Muster only" };

const EXAMPLE_URLS: Readonly<Record<string, string>> = {
  eureka: "http://eureka.internal:8761/eureka",
  consul: "http://consul.internal:8500",
  nacos: "http://nacos.internal:8848/nacos",
};

/** Creates a bridge. It rejects the existing names, because the request would replace those. */
export function BridgeForm({
  namespace,
  existing,
  onClose,
}: {
  namespace: string;
  existing: readonly string[];
  onClose: () => void;
}) {
  const id = useId();
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [followsConfig, setFollowsConfig] = useState(false);
  const create = useCreateBridge(namespace);
  const name = nameOf(draft);
  const isTaken = existing.includes(name) && !create.isPending && !create.isSuccess;

  const input = (key: keyof Draft) => ({
    id: id + key,
    value: draft[key],
    onChange: (_: unknown, value: string) => setDraft({ ...draft, [key]: value }),
  });
  const text = (key: keyof Draft, label: string, help: string, placeholder = "") => (
    <FormGroup label={label} fieldId={id + key}>
      <TextInput
        {...input(key)}
        type={key === "credential" ? "password" : "text"}
        autoComplete={key === "credential" ? "new-password" : "off"}
        spellCheck={false}
        placeholder={placeholder}
      />
      {help !== "" && <Hint>{help}</Hint>}
      {key === "name" && isTaken && <Hint variant="error">This bridge already exists.</Hint>}
    </FormGroup>
  );
  const select = (key: keyof Draft, label: string, options: Record<string, string>) => (
    <FormGroup label={label} fieldId={id + key}>
      <FormSelect {...input(key)}>
        {Object.entries(options).map(([value, option]) => (
          <FormSelectOption key={value} value={value} label={option} />
        ))}
      </FormSelect>
    </FormGroup>
  );

  return (
    <FormDialog
      title="Create a bridge"
      action="Create"
      isReady={draft.url.trim() !== "" && !isTaken}
      mutation={create}
      onSubmit={() =>
        create.mutate({ name, body: bodyOf(draft, followsConfig) }, { onSuccess: onClose })
      }
      onClose={onClose}
    >
      {select("type", "Registry", TYPES)}
      {text(
        "url",
        "URL",
        "Must be allowed by muster.outbound.allow. Separate several servers with commas",
        EXAMPLE_URLS[draft.type],
      )}
      {usesHttps(draft) && (
        <FormGroup label="CA certificate" fieldId={`${id}caCertificate`}>
          <TextArea {...input("caCertificate")} spellCheck={false} resizeOrientation="vertical" />
          <Hint>Only for a private CA, as PEM</Hint>
        </FormGroup>
      )}
      {text("name", "Name", "", draft.type)}
      {text(
        "credential",
        "Credential",
        draft.type === "consul" ? "An ACL token, if needed" : "USER:PASSWORD, if needed",
      )}
      {select("direction", "Copy instances", DIRECTIONS)}
      {text("services", "Services", "Names or patterns, such as cart, pay*. Empty for all")}
      {draft.type === "consul" && text("datacenter", "Datacenter", "Empty for the agent's own")}
      {draft.type === "nacos" && (
        <>
          {text("remoteNamespace", "Nacos namespace ID", "Empty for the public namespace")}
          {text("group", "Group", "Empty for all groups")}
        </>
      )}
      {draft.type !== "eureka" && (
        <>
          <Checkbox
            id={`${id}config`}
            label="Follow configuration"
            description="Copies keys to Muster and keeps them up to date until you cut over."
            isChecked={followsConfig}
            onChange={(_, isChecked) => setFollowsConfig(isChecked)}
          />
          {followsConfig && text("prefixes", "Key prefixes", "Comma-separated. Empty for all keys")}
        </>
      )}
    </FormDialog>
  );
}
