import {
  Alert,
  Checkbox,
  FormGroup,
  FormSelect,
  FormSelectOption,
  TextInput,
} from "@patternfly/react-core";
import { useId } from "react";
import { useMe } from "../api/me";
import { Hint } from "../ui/Hint";
import { formatList } from "../ui/numbers";
import { withType, type Check } from "./checks";

const TYPES = [
  ["tcp", "TCP connection"],
  ["http", "HTTP request"],
  ["grpc", "gRPC health service"],
] as const;

/** Whether the node refuses every registration with a health check. */
export function useChecksAreOff(): boolean {
  return useMe().data?.checksAllow?.length === 0;
}

/** Edits the common options of a health check, and keeps its others. Undefined means no check. */
export function CheckFields({
  original,
  check,
  onChange,
}: {
  /** The check that a change of the type starts from. */
  original: Check;
  check: Check | undefined;
  onChange: (check: Check | undefined) => void;
}) {
  const allowed = useMe().data?.checksAllow;
  const areOff = useChecksAreOff();
  const select = (value: string) => {
    const type = TYPES.find(([each]) => each === value)?.[0];
    onChange(type === original.type ? original : type && withType(check ?? original, type));
  };
  return (
    <>
      {areOff && (
        <Alert isInline component="p" variant="warning" title="This node allows no health checks">
          To turn them on, list the addresses that it may probe in <code>muster.checks.allow</code>.
        </Alert>
      )}
      <FormGroup label="Health check" fieldId="check-type">
        <FormSelect
          id="check-type"
          value={check?.type ?? ""}
          onChange={(_, value) => select(value)}
        >
          {TYPES.map(([type, label]) => (
            <FormSelectOption key={type} value={type} label={label} isDisabled={areOff} />
          ))}
          <FormSelectOption value="" label="None" />
        </FormSelect>
        <Hint>
          {check
            ? "The instance gets traffic only while the check passes."
            : "Without any check, the instance counts as passing even while it is down."}
          {check && allowed?.length
            ? ` This node checks only ${formatList(allowed).replace("this-machine", "its own machine")}.`
            : ""}
        </Hint>
      </FormGroup>
      {check?.type === "http" && (
        <>
          <Option
            label="Path"
            placeholder="/"
            value={check.path}
            onChange={(path) => onChange({ ...check, path })}
          />
          <Checkbox
            id="check-https"
            label="Use HTTPS"
            isChecked={check.scheme === "https"}
            onChange={(_, isSecure) =>
              onChange(
                isSecure
                  ? { ...check, scheme: "https" }
                  : { ...check, scheme: "http", tls: undefined },
              )
            }
          />
        </>
      )}
      {check?.type === "grpc" && (
        <Option
          label="gRPC service"
          placeholder="the whole server"
          value={check.service}
          onChange={(service) => onChange({ ...check, service })}
        />
      )}
      {check && (
        <div className="services-fields">
          <Option
            label="Checked port"
            placeholder="the main port"
            value={check.port}
            onChange={(port) => onChange({ ...check, port: Number(port) || port })}
          />
          <Option
            label="Interval (s)"
            type="number"
            placeholder="10"
            value={check.intervalSeconds}
            onChange={(text) => onChange({ ...check, intervalSeconds: numberOf(text) })}
          />
          <Option
            label="Timeout (ms)"
            type="number"
            placeholder="3000"
            value={check.timeoutMillis}
            onChange={(text) => onChange({ ...check, timeoutMillis: numberOf(text) })}
          />
        </div>
      )}
    </>
  );
}

const numberOf = (text: string | undefined) => (text === undefined ? undefined : Number(text));

/** A field that is left to the server's default while it is empty. */
function Option({
  label,
  value = "",
  onChange,
  ...input
}: {
  label: string;
  type?: "number";
  placeholder: string;
  value: string | number | undefined;
  onChange: (text: string | undefined) => void;
}) {
  const id = useId();
  return (
    <FormGroup label={label} fieldId={id}>
      <TextInput
        id={id}
        autoComplete="off"
        value={value}
        onChange={(_, text) => onChange(text || undefined)}
        {...input}
      />
    </FormGroup>
  );
}
