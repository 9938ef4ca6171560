import { Button, Label } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { call, get } from "../api/http";
import { resourceIn, useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded, ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { RelativeTime } from "../ui/time";
import { usePrimitive } from "./api";
import type { PrimitiveId } from "./kinds";
import { PrimitiveScreen } from "./PrimitiveScreen";

const BARRIER = "namespaces/{namespace}/barriers/{barrier}";

export function BarrierPage(primitive: PrimitiveId) {
  const path = { namespace: primitive.namespace, barrier: primitive.name };
  const barrier = usePrimitive(primitive, "barriers", (signal) => get(BARRIER, { path, signal }));
  const [lifting, setLifting] = useState(false);
  const raising = useMutation({ mutationFn: () => call("PUT", BARRIER, { path }) });
  const canChange = useCan("lock", resourceIn(primitive.namespace, "barriers", primitive.name));
  const raised = barrier.data?.raised;
  return (
    <PrimitiveScreen
      primitive={primitive}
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
              Clients wait until the barrier is lifted. It was raised{" "}
              <RelativeTime at={sinceMillis} />.
            </p>
          )
        }
      </Loaded>
      {lifting && (
        <ConfirmByName
          title={`Lift ${primitive.name}?`}
          name={primitive.name}
          action="Lift"
          revision={barrier.data?.revision}
          changesSince={() => "It was lifted, and has been raised again."}
          onConfirm={async (ifRevision) => {
            await call("DELETE", BARRIER, { path, ifRevision });
            notify(`Barrier ${primitive.name} lifted`);
          }}
          onClose={() => setLifting(false)}
        >
          <p>All waiting clients continue immediately.</p>
        </ConfirmByName>
      )}
    </PrimitiveScreen>
  );
}
