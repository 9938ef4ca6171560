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
import { call } from "../api/http";
import { addToCounter, groupDigits, setCounter, useCounter, type Counter } from "./counters";
import { resourceOf } from "./kinds";
import { PrimitiveScreen, type PrimitiveId } from "./PrimitiveScreen";

export function CounterPage(primitive: PrimitiveId) {
  const counter = useCounter(primitive.namespace, primitive.name);
  const [deleting, setDeleting] = useState(false);
  const resource = resourceOf(primitive.namespace, "counters", primitive.name);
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
              {canChange && <CounterForm counter={loaded} resource={resource} />}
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
          onConfirm={(ifRevision) => call("DELETE", resource, { ifRevision })}
          onClose={() => setDeleting(false)}
        >
          <p>The counter restarts at 0, so earlier values may be issued again.</p>
        </ConfirmByName>
      )}
    </PrimitiveScreen>
  );
}

/** Sets the counter if it is still at the displayed revision, or adds to it unconditionally. */
function CounterForm({ counter, resource }: { counter: Counter; resource: string }) {
  const [number, setNumber] = useState("");
  const changing = useMutation({
    mutationFn: (operation: "set" | "add") =>
      operation === "set"
        ? setCounter(resource, number, counter.revision)
        : addToCounter(resource, number),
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
