import { FormGroup, TextInput } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { useNavigate } from "react-router";
import { call } from "../api/http";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { SYNC_ROUTES, useListing } from "./api";
import { setCounter } from "./counters";
import { primitiveAddress, KINDS, type PrimitiveKind } from "./kinds";

/** The kinds that an operator can create. The others are created on first use. */
type Creatable = "semaphores" | "counters" | "barriers";

const NUMBER_LABELS = { semaphores: "Permits", counters: "Value", barriers: undefined } as const;

export function isCreatable(kind: PrimitiveKind): kind is Creatable {
  return Object.hasOwn(NUMBER_LABELS, kind);
}

export function CreatePrimitive({
  namespace,
  kind,
  onClose,
}: {
  namespace: string;
  kind: Creatable;
  onClose: () => void;
}) {
  const [name, setName] = useState("");
  const [number, setNumber] = useState(kind === "semaphores" ? "1" : "0");
  const navigate = useNavigate();
  // Creating an existing semaphore would overwrite its permits.
  const isTaken = useListing(namespace, kind).data?.entries.some((each) => each.name === name);
  const creating = useMutation({
    mutationFn: (): Promise<unknown> => {
      if (kind === "counters") return setCounter({ namespace, name }, number, 0);
      if (kind === "semaphores") {
        const body = { permits: Number(number) };
        return call("PUT", SYNC_ROUTES[kind], { path: { namespace, semaphore: name }, body });
      }
      return call("PUT", "namespaces/{namespace}/barriers/{barrier}", {
        path: { namespace, barrier: name },
      });
    },
  });
  const create = () =>
    creating.mutate(undefined, {
      onSuccess: () => {
        onClose();
        void navigate(primitiveAddress(namespace, kind, name));
      },
    });
  const label = NUMBER_LABELS[kind];
  const isBarrier = kind === "barriers";
  return (
    <FormDialog
      title={`New ${KINDS[kind].singular}`}
      description={isBarrier && "Clients wait until the barrier is lifted."}
      action={isBarrier ? "Raise" : "Create"}
      isReady={name !== "" && !isTaken && /^-?\d+$/.test(number)}
      mutation={creating}
      onSubmit={create}
      onClose={onClose}
    >
      <FormGroup label="Name" fieldId="primitive-name">
        <TextInput
          id="primitive-name"
          autoFocus
          autoComplete="off"
          spellCheck={false}
          value={name}
          onChange={(_, value) => setName(value)}
        />
        {isTaken && (
          <Hint variant="error">
            {isBarrier ? "This barrier is already raised." : "This name is already in use."}
          </Hint>
        )}
      </FormGroup>
      {label !== undefined && (
        <FormGroup label={label} fieldId="primitive-number">
          <TextInput
            id="primitive-number"
            inputMode="numeric"
            value={number}
            onChange={(_, value) => setNumber(value.trim())}
          />
        </FormGroup>
      )}
    </FormDialog>
  );
}
