import {
  Checkbox,
  FormGroup,
  FormSelect,
  FormSelectOption,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { treeAddress } from "../ui/treeScreens";
import { useCreateNode, type NewNode } from "./api";
import { childOf } from "./folders";

const KINDS: Readonly<Record<NewNode["kind"], string>> = {
  persistent: "Persistent: kept until deleted",
  ttl: "TTL: deleted after a period without changes",
  container: "Container: deleted after its last child",
};

/** Creates a child node and navigates to it. */
export function CreateNode({ parent, onClose }: { parent: string; onClose: () => void }) {
  const [name, setName] = useState("");
  const [data, setData] = useState("");
  const [kind, setKind] = useState<NewNode["kind"]>("persistent");
  const [ttlSeconds, setTtlSeconds] = useState("3600");
  const [sequential, setSequential] = useState(false);
  const creating = useCreateNode();
  const navigate = useNavigate();
  const create = () =>
    creating.mutate(
      { path: childOf(parent, name), data, kind, ttlSeconds, sequential },
      {
        onSuccess: (path) => {
          onClose();
          void navigate(treeAddress(path));
        },
      },
    );
  return (
    <FormDialog
      title="Create child"
      description={`Parent: ${parent}`}
      action="Create"
      isReady={name !== "" || sequential}
      mutation={creating}
      onSubmit={create}
      onClose={onClose}
    >
      <FormGroup label="Name" fieldId="node-name">
        <TextInput
          id="node-name"
          autoFocus
          autoComplete="off"
          spellCheck={false}
          value={name}
          onChange={(_, value) => setName(value)}
        />
        <Hint>Use slashes for a nested path. Missing parents are created.</Hint>
      </FormGroup>
      <Checkbox
        id="node-sequential"
        label="Sequential (append a sequence number)"
        isChecked={sequential}
        onChange={(_, value) => setSequential(value)}
      />
      <FormGroup label="Data" fieldId="node-data">
        <TextArea
          id="node-data"
          className="muster-mono"
          rows={5}
          resizeOrientation="vertical"
          spellCheck={false}
          value={data}
          onChange={(_, value) => setData(value)}
        />
      </FormGroup>
      <FormGroup label="Type" fieldId="node-kind">
        <FormSelect
          id="node-kind"
          value={kind}
          onChange={(_, value) => setKind(value as NewNode["kind"])}
        >
          {Object.entries(KINDS).map(([value, label]) => (
            <FormSelectOption key={value} value={value} label={label} />
          ))}
        </FormSelect>
      </FormGroup>
      {kind === "ttl" && (
        <FormGroup label="TTL (seconds)" fieldId="node-ttl">
          <TextInput
            id="node-ttl"
            type="number"
            min={1}
            value={ttlSeconds}
            onChange={(_, value) => setTtlSeconds(value)}
          />
        </FormGroup>
      )}
    </FormDialog>
  );
}
