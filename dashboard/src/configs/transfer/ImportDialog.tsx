import {
  FileUpload,
  FormGroup,
  FormSelect,
  FormSelectOption,
  Switch,
  TextInput,
} from "@patternfly/react-core";
import { useState } from "react";
import { PlanDialog } from "../../ui/plan/PlanDialog";
import type { PlanRequest } from "../../ui/plan/api";
import { useDebounced } from "../../ui/useDebounced";
import { KeepInvalidSwitch } from "./KeepInvalidSwitch";

const FORMATS = [
  ["auto", "Detect automatically"],
  ["muster", "Muster export"],
  ["directory", "Directory or git archive"],
  ["nacos", "Nacos"],
  ["consul", "Consul"],
  ["apollo", "Apollo"],
] as const;

const FIELDS = [
  { name: "under", label: "Destination folder", placeholder: "Namespace root" },
  { name: "root", label: "Archive root", placeholder: "Whole archive" },
  { name: "charset", label: "Charset of non-UTF-8 files", placeholder: "For example, GBK" },
  { name: "environment", label: "Apollo environment", placeholder: "For example, PRO" },
] as const;

/** Imports items from an archive. */
export function ImportDialog({
  namespace,
  folder,
  onClose,
}: {
  namespace: string;
  folder: string;
  onClose: () => void;
}) {
  const [file, setFile] = useState<File>();
  const [format, setFormat] = useState("auto");
  const [fields, setFields] = useState({ under: folder, root: "", charset: "", environment: "" });
  const [mirror, setMirror] = useState(false);
  const [keepInvalid, setKeepInvalid] = useState(false);
  const debounced = useDebounced(fields, 400);
  const mayBeApollo = format === "auto" || format === "apollo";
  const request: PlanRequest | undefined = file && {
    route: "namespaces/{namespace}/import",
    path: { namespace },
    query: {
      ...debounced,
      mode: mirror ? "mirror" : undefined,
      invalid: keepInvalid ? "keep" : undefined,
    },
    userQuery: { format: format === "auto" ? undefined : format },
    body: file,
  };
  return (
    <PlanDialog title={`Import into ${namespace}`} request={request} onClose={onClose}>
      <FormGroup label="Archive" fieldId="import-file" className="plan-full-width">
        <FileUpload
          id="import-file"
          filename={file?.name ?? ""}
          filenamePlaceholder="Drop a zip archive or a Consul JSON export"
          browseButtonText="Browse"
          hideDefaultPreview
          onFileInputChange={(_, selected) => setFile(selected)}
          onClearClick={() => setFile(undefined)}
        />
      </FormGroup>
      <FormGroup label="Format" fieldId="import-format">
        <FormSelect id="import-format" value={format} onChange={(_, value) => setFormat(value)}>
          {FORMATS.map(([value, label]) => (
            <FormSelectOption key={value} value={value} label={label} />
          ))}
        </FormSelect>
      </FormGroup>
      {FIELDS.filter(({ name }) => name !== "environment" || mayBeApollo).map(
        ({ name, label, placeholder }) => (
          <FormGroup key={name} label={label} fieldId={`import-${name}`}>
            <TextInput
              id={`import-${name}`}
              placeholder={placeholder}
              value={fields[name]}
              onChange={(_, value) => setFields({ ...fields, [name]: value })}
            />
          </FormGroup>
        ),
      )}
      <Switch
        id="import-mirror"
        label="Delete items missing from the archive"
        isChecked={mirror}
        onChange={(_, checked) => setMirror(checked)}
      />
      <KeepInvalidSwitch isChecked={keepInvalid} onChange={setKeepInvalid} />
    </PlanDialog>
  );
}
