import {
  Button,
  Card,
  CardBody,
  CardTitle,
  Form,
  InputGroup,
  InputGroupItem,
  TextInput,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { resourceIn, useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { formatNumber } from "../ui/numbers";
import {
  addToCounter,
  deleteCounter,
  groupDigits,
  setCounter,
  useCounter,
  type Counter,
} from "./counters";
import type { PrimitiveId } from "./kinds";
import { PrimitiveScreen } from "./PrimitiveScreen";

export function CounterPage(primitive: PrimitiveId) {
  const counter = useCounter(primitive.namespace, primitive.name);
  const [deleting, setDeleting] = useState(false);
  const canChange = useCan("lock", resourceIn(primitive.namespace, "counters", primitive.name));
  const revision = counter.data?.revision ?? 0;
  return (
    <PrimitiveScreen
      primitive={primitive}
      kind="counters"
      actions={
        canChange &&
        revision > 0 && (
          <Button variant="secondary" isDanger onClick={() => setDeleting(true)}>
            Delete
          </Button>
        )
      }
    >
      <Loaded query={counter}>
        {(loaded) => (
          <Card isCompact className="coordination-counter">
            <CardTitle component="h2">
              {loaded.revision === 0
                ? "Not set"
                : `Value at revision ${formatNumber(loaded.revision)}`}
            </CardTitle>
            <CardBody>
              <p className="coordination-value">{groupDigits(loaded.value)}</p>
              {canChange && <CounterForm counter={loaded} id={primitive} />}
            </CardBody>
          </Card>
        )}
      </Loaded>
      {deleting && counter.data && (
        <ConfirmByName
          title={`Delete ${primitive.name}?`}
          name={primitive.name}
          action="Delete"
          revision={revision}
          changesSince={() => `The value is now ${groupDigits(counter.data.value)}.`}
          onConfirm={(ifRevision) => deleteCounter(primitive, ifRevision)}
          onClose={() => setDeleting(false)}
        >
          <p>The counter restarts at 0, so earlier values may be issued again.</p>
        </ConfirmByName>
      )}
    </PrimitiveScreen>
  );
}

/** Sets the counter if it is still at the displayed revision, or adds to it unconditionally. */
function CounterForm({ counter, id }: { counter: Counter; id: PrimitiveId }) {
  const [number, setNumber] = useState("");
  const changing = useMutation({
    mutationFn: (operation: "set" | "add") =>
      operation === "set" ? setCounter(id, number, counter.revision) : addToCounter(id, number),
    onSuccess: () => {
      notify(`Counter ${counter.name} updated`);
      setNumber("");
    },
  });
  const ready = /^-?\d+$/.test(number) && !changing.isPending;
  return (
    <Form
      onSubmit={(event) => {
        event.preventDefault();
        if (ready) changing.mutate("set");
      }}
    >
      <InputGroup>
        <InputGroupItem isFill>
          <TextInput
            aria-label="Number"
            placeholder="Integer"
            inputMode="numeric"
            value={number}
            onChange={(_, value) => setNumber(value.trim())}
          />
        </InputGroupItem>
        <InputGroupItem>
          <Button type="submit" variant="control" isDisabled={!ready}>
            Set
          </Button>
        </InputGroupItem>
        <InputGroupItem>
          <Button variant="control" isDisabled={!ready} onClick={() => changing.mutate("add")}>
            Add
          </Button>
        </InputGroupItem>
      </InputGroup>
      {changing.isError && <ProblemAlert problem={changing.error} />}
    </Form>
  );
}
