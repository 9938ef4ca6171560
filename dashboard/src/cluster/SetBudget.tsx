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
import { bytes } from "../ui/numbers";
import { useSetBudget } from "./api";
import { inUnit, toBytes, UNITS, type Unit } from "./units";

interface Props {
  readonly status: ClusterStatus;
  readonly settings: Schemas["ClusterSettingsInfo"];
  readonly onClose: () => void;
}

export function SetBudget({ status, settings, onClose }: Props) {
  const [seen] = useState(settings);
  const now = inUnit(seen.dataBudgetBytes);
  const [amount, setAmount] = useState(String(now.amount));
  const [unit, setUnit] = useState<Unit>(now.unit);
  const setBudget = useSetBudget(seen);
  const wanted = toBytes(amount, unit);

  const save = () => {
    if (wanted === undefined) return;
    setBudget.mutate(wanted, {
      onSuccess: () => {
        notify(`Data budget set to ${bytes(wanted)}`);
        onClose();
      },
    });
  };

  return (
    <FormDialog
      title="Data budget"
      description="The maximum size of all stored data. Every member holds a full copy in memory."
      action="Save"
      isReady={wanted !== undefined}
      doing={setBudget}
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
              validated={wanted === undefined ? "error" : "default"}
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
        <Hint variant={warningOf(wanted, status.dataBytes)}>
          {wanted === undefined
            ? "1 MiB to 1 TiB"
            : wanted < status.dataBytes
              ? `${bytes(status.dataBytes)} in use: new data would be rejected`
              : `${bytes(status.dataBytes)} in use`}
        </Hint>
      </FormGroup>
    </FormDialog>
  );
}

function warningOf(wanted: number | undefined, used: number) {
  if (wanted === undefined) return "error";
  return wanted < used ? "warning" : "default";
}
