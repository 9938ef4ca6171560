import {
  FormGroup,
  FormSelect,
  FormSelectOption,
  InputGroup,
  InputGroupItem,
  TextInput,
} from "@patternfly/react-core";
import { useState } from "react";
import type { ClusterStatus } from "../api/cluster";
import type { Schemas } from "../api/http";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { notify } from "../ui/notices";
import { formatBytes } from "../ui/numbers";
import { useSetBudget } from "./api";
import { inUnit, toBytes, UNITS, type Unit } from "./units";

interface Props {
  readonly status: ClusterStatus;
  readonly settings: Schemas["ClusterSettingsInfo"];
  readonly onClose: () => void;
}

export function SetBudget({ status, settings, onClose }: Props) {
  const [initial] = useState(settings);
  const current = inUnit(initial.dataBudgetBytes);
  const [amount, setAmount] = useState(String(current.amount));
  const [unit, setUnit] = useState<Unit>(current.unit);
  const setBudget = useSetBudget(initial);
  const budgetBytes = toBytes(amount, unit);

  const save = () => {
    if (budgetBytes === undefined) return;
    setBudget.mutate(budgetBytes, {
      onSuccess: () => {
        notify(`Data budget set to ${formatBytes(budgetBytes)}`);
        onClose();
      },
    });
  };

  return (
    <FormDialog
      title="Data budget"
      description="The maximum size of all stored data. Every member holds a full copy in memory."
      action="Save"
      isReady={budgetBytes !== undefined}
      mutation={setBudget}
      onSubmit={save}
      onClose={onClose}
    >
      <FormGroup label="Budget" fieldId="budget-amount">
        <InputGroup>
          <InputGroupItem isFill>
            <TextInput
              id="budget-amount"
              autoFocus
              inputMode="decimal"
              value={amount}
              validated={budgetBytes === undefined ? "error" : "default"}
              onChange={(_, value) => setAmount(value)}
            />
          </InputGroupItem>
          <InputGroupItem>
            <FormSelect
              aria-label="Unit"
              value={unit}
              onChange={(_, value) => setUnit(value as Unit)}
            >
              {Object.keys(UNITS).map((name) => (
                <FormSelectOption key={name} value={name} label={name} />
              ))}
            </FormSelect>
          </InputGroupItem>
        </InputGroup>
        <Hint variant={hintVariant(budgetBytes, status.dataBytes)}>
          {budgetBytes === undefined
            ? "1 MiB to 1 TiB"
            : budgetBytes < status.dataBytes
              ? `${formatBytes(status.dataBytes)} in use: new data would be rejected`
              : `${formatBytes(status.dataBytes)} in use`}
        </Hint>
      </FormGroup>
    </FormDialog>
  );
}

function hintVariant(budgetBytes: number | undefined, usedBytes: number) {
  if (budgetBytes === undefined) return "error";
  return budgetBytes < usedBytes ? "warning" : "default";
}
