import { Checkbox, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useEffect, useId, useRef } from "react";
import { Hint } from "../../ui/Hint";
import type { Audience, Refusal } from "./rollout";

interface Way {
  readonly name: string;
  readonly example: string;
  readonly meaning: string;
  /** Whether the example is prefilled as the initial value. */
  readonly isUsual?: true;
}

/** The ways to select canary clients. */
const WAYS: Readonly<Record<Audience["by"], Way>> = {
  steps: {
    name: "By percentage",
    example: "5:10m,25:1h,100",
    meaning: "Steps as percent:duration. Reaching 100 promotes the canary.",
    isUsual: true,
  },
  where: {
    name: "By labels",
    example: "zone in (a, b), version != 1",
    meaning: "Clients that match this label selector.",
  },
  clients: {
    name: "By name",
    example: "cart-1,cart-2",
    meaning: "Comma-separated client names.",
  },
  addresses: {
    name: "By address",
    example: "10.1.0.0/16,10.2.0.7",
    meaning: "Comma-separated IP addresses or CIDR ranges.",
  },
  count: {
    name: "By count",
    example: "3",
    meaning: "Number of clients to pick from the current listeners.",
    isUsual: true,
  },
};

function begin(by: Audience["by"]): Audience {
  return { by, value: WAYS[by].isUsual ? WAYS[by].example : "", where: "" };
}

/** Lets the user publish as a canary and select the clients that receive it. */
export function First({
  to,
  refusal,
  isRequested,
  onChange,
}: {
  to: Audience | undefined;
  /** The server's validation error for one of the fields. */
  refusal: Refusal | undefined;
  /** Whether the change goes into a change request, which supports only percentage steps. */
  isRequested: boolean;
  onChange: (to: Audience | undefined) => void;
}) {
  const refused = (part: Refusal["of"]) => (refusal?.of === part ? refusal.why : undefined);
  return (
    <div className="item-bar item-first">
      <Checkbox
        id="item-first"
        label="Roll out as a canary"
        isChecked={to !== undefined}
        onChange={(_, checked) => onChange(checked ? begin("steps") : undefined)}
      />
      {to !== undefined && (
        <>
          {!isRequested && (
            <FormSelect
              className="item-pick"
              aria-label="Canary strategy"
              value={to.by}
              onChange={(_, by) => onChange({ ...to, ...begin(by as Audience["by"]) })}
            >
              {Object.entries(WAYS).map(([by, { name }]) => (
                <FormSelectOption key={by} value={by} label={name} />
              ))}
            </FormSelect>
          )}
          <Whom
            label="Canary target"
            isRequired
            example={WAYS[to.by].example}
            meaning={WAYS[to.by].meaning}
            value={to.value}
            refused={refused("value")}
            onChange={(value) => onChange({ ...to, value })}
          />
          {to.by === "steps" && (
            <Whom
              label="Label selector"
              example={WAYS.where.example}
              meaning="Optional label selector. Limits the canary to matching clients."
              value={to.where}
              refused={refused("where")}
              onChange={(where) => onChange({ ...to, where })}
            />
          )}
          <Whom
            label="Health gate"
            example="cart"
            meaning="Optional service. Halts the rollout if its canary instances turn unhealthy."
            value={to.service ?? ""}
            refused={refused("service")}
            onChange={(service) => onChange({ ...to, service })}
          />
        </>
      )}
    </div>
  );
}

function Whom({
  label,
  isRequired = false,
  example,
  meaning,
  value,
  refused,
  onChange,
}: {
  label: string;
  isRequired?: boolean;
  example: string;
  meaning: string;
  value: string;
  /** The server's validation error. */
  refused: string | undefined;
  onChange: (value: string) => void;
}) {
  const id = useId();
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (refused !== undefined) field.current?.focus();
  }, [refused]);
  return (
    <div className="item-whom">
      <TextInput
        ref={field}
        aria-label={label}
        aria-describedby={id}
        isRequired={isRequired}
        autoComplete="off"
        spellCheck={false}
        placeholder={`e.g. ${example}`}
        value={value}
        validated={refused === undefined ? "default" : "error"}
        onChange={(_, text) => onChange(text)}
      />
      <div id={id}>
        <Hint variant={refused === undefined ? "default" : "error"}>{refused ?? meaning}</Hint>
      </div>
    </div>
  );
}
