import { Button, Label } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { call, type Schemas } from "../api/http";
import { resourceIn, useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { When } from "../ui/time";
import { useThing } from "./api";
import { resourceOf } from "./kinds";
import { ThingScreen, type PageOf } from "./ThingScreen";

export function BarrierPage(of: PageOf) {
  const barrier = useThing<Schemas["BarrierStatus"]>(of.namespace, "barriers", of.name);
  const resource = resourceOf(of.namespace, "barriers", of.name);
  const [lifting, setLifting] = useState(false);
  const raising = useMutation({ mutationFn: () => call("PUT", resource) });
  const canChange = useCan("lock", resourceIn(of.namespace, "barriers", of.name));
  const raised = barrier.data?.raised;
  return (
    <ThingScreen
      of={of}
      kind="barriers"
      labels={
        barrier.data && (
          <Label color={raised ? "orange" : "grey"}>{raised ? "raised" : "not raised"}</Label>
        )
      }
      actions={
        canChange &&
        barrier.data &&
        (raised ? (
          <Button onClick={() => setLifting(true)}>Lift</Button>
        ) : (
          <Button isLoading={raising.isPending} onClick={() => raising.mutate()}>
            Raise
          </Button>
        ))
      }
    >
      {raising.isError && <ProblemAlert problem={raising.error} />}
      <Loaded query={barrier}>
        {({ sinceMillis }) =>
          sinceMillis === undefined ? (
            <p>Clients pass without waiting.</p>
          ) : (
            <p>
              Clients wait until the barrier is lifted. It was raised <When at={sinceMillis} />.
            </p>
          )
        }
      </Loaded>
      {lifting && (
        <ConfirmByName
          title={`Lift ${of.name}?`}
          name={of.name}
          action="Lift"
          onConfirm={async () => {
            await call("DELETE", resource);
            notify(`Barrier ${of.name} lifted`);
          }}
          onClose={() => setLifting(false)}
        >
          <p>All waiting clients continue immediately.</p>
        </ConfirmByName>
      )}
    </ThingScreen>
  );
}
