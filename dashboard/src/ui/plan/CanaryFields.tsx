import { Checkbox, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useEffect, useId, useRef } from "react";
import { Hint } from "../Hint";
import { RequestsField } from "../rollout/RequestsField";
import type { CanaryTarget, FieldError } from "./canary";
import "./plan.css";

interface Strategy {
  readonly name: string;
  readonly example: string;
  readonly hint: string;
  /** Whether the example is prefilled as the initial value. */
  readonly isPrefilled?: true;
}

/** The ways to select canary clients. */
const STRATEGIES: Readonly<Record<CanaryTarget["by"], Strategy>> = {
  steps: {
    name: "By percentage",
    example: "5:10m,25:1h,100",
    hint: "Steps as percent:duration. Reaching 100 publishes the change.",
    isPrefilled: true,
  },
  where: {
    name: "By labels",
    example: "zone in (a, b), version != 1",
    hint: "Clients that match this label selector.",
  },
  clients: {
    name: "By name",
    example: "cart-1,cart-2",
    hint: "Comma-separated client names.",
  },
  addresses: {
    name: "By address",
    example: "10.1.0.0/16,10.2.0.7",
    hint: "Comma-separated IP addresses or CIDR ranges.",
  },
  count: {
    name: "By count",
    example: "3",
    hint: "Number of clients to pick from the current listeners.",
    isPrefilled: true,
  },
};

function initialTarget(by: CanaryTarget["by"]): CanaryTarget {
  return { by, value: STRATEGIES[by].isPrefilled ? STRATEGIES[by].example : "", where: "" };
}

/** Lets the user publish as a canary and select the clients that receive it. */
export function CanaryFields({
  target,
  fieldError,
  isChangeRequest,
  onChange,
}: {
  target: CanaryTarget | undefined;
  /** The server's validation error for one of the fields. */
  fieldError: FieldError | undefined;
  /** Whether the change goes into a change request, which supports only percentage steps. */
  isChangeRequest: boolean;
  onChange: (target: CanaryTarget | undefined) => void;
}) {
  const errorOf = (part: FieldError["field"]) =>
    fieldError?.field === part ? fieldError.why : undefined;
  return (
    <div className="plan-canary">
      <Checkbox
        id="plan-canary"
        label="Roll out as a canary"
        isChecked={target !== undefined}
        onChange={(_, checked) => onChange(checked ? initialTarget("steps") : undefined)}
      />
      {target !== undefined && (
        <>
          {!isChangeRequest && (
            <FormSelect
              className="plan-strategy"
              aria-label="Canary strategy"
              value={target.by}
              onChange={(_, by) =>
                onChange({ ...target, ...initialTarget(by as CanaryTarget["by"]) })
              }
            >
              {Object.entries(STRATEGIES).map(([by, { name }]) => (
                <FormSelectOption key={by} value={by} label={name} />
              ))}
            </FormSelect>
          )}
          <TargetField
            label="Canary target"
            isRequired
            example={STRATEGIES[target.by].example}
            hint={STRATEGIES[target.by].hint}
            value={target.value}
            error={errorOf("value")}
            onChange={(value) => onChange({ ...target, value })}
          />
          {target.by === "steps" && (
            <TargetField
              label="Label selector"
              example={STRATEGIES.where.example}
              hint="Optional label selector. Limits the canary to matching clients."
              value={target.where}
              error={errorOf("where")}
              onChange={(where) => onChange({ ...target, where })}
            />
          )}
          <TargetField
            label="Service"
            example="cart"
            hint="Optional. The service of clients that do not reveal their application."
            value={target.service ?? ""}
            error={errorOf("service")}
            onChange={(service) => onChange({ ...target, service })}
          />
          <RequestsField
            value={target.checks?.requests}
            onChange={(requests) => onChange({ ...target, checks: { ...target.checks, requests } })}
          />
        </>
      )}
    </div>
  );
}

function TargetField({
  label,
  isRequired = false,
  example,
  hint,
  value,
  error,
  onChange,
}: {
  label: string;
  isRequired?: boolean;
  example: string;
  hint: string;
  value: string;
  /** The server's validation error. */
  error: string | undefined;
  onChange: (value: string) => void;
}) {
  const id = useId();
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (error !== undefined) field.current?.focus();
  }, [error]);
  return (
    <div className="plan-target">
      <TextInput
        ref={field}
        aria-label={label}
        aria-describedby={id}
        isRequired={isRequired}
        autoComplete="off"
        spellCheck={false}
        placeholder={`e.g. ${example}`}
        value={value}
        validated={error === undefined ? "default" : "error"}
        onChange={(_, text) => onChange(text)}
      />
      <div id={id}>
        <Hint variant={error === undefined ? "default" : "error"}>{error ?? hint}</Hint>
      </div>
    </div>
  );
}
