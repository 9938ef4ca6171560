import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { call, get } from "../api/http";
import { useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { FormDialog } from "../ui/FormDialog";
import { notify } from "../ui/notices";
import { formatCount } from "../ui/numbers";
import {
  endMaintenance,
  INSTANCE,
  useCanOnService,
  useIsLastServing,
  type InstanceDetail,
} from "./api";
import type { ServiceName } from "../api/instances";
import { BeginMaintenance } from "./BeginMaintenance";
import { describeUndrained } from "./traffic";
import { useAction } from "./useAction";
import { showWarnings } from "../ui/warnings";

/** The drain, maintenance and deregister actions of an instance. */
export function InstanceActions({
  name,
  instance,
  onDeregistered,
}: {
  name: ServiceName;
  instance: InstanceDetail;
  onDeregistered: () => void;
}) {
  const { id, address, draining, maintenance } = instance;
  const path = { ...name, id };
  // The browser may share an address with a process that this one has replaced.
  const headers =
    instance.session === undefined ? {} : { "Muster-Lease-Session": instance.session };
  const [maintaining, setMaintaining] = useState(false);
  const [removing, setRemoving] = useState(false);
  /** The instance as it was when the question was asked. */
  const [confirming, setConfirming] = useState<InstanceDetail>();
  const isLast = useIsLastServing(name, id);
  const drain = useAction(async (method: "PUT" | "DELETE") => {
    showWarnings(
      (await call(method, `${INSTANCE}/drain`, { path, headers, ifRevision: confirming?.revision }))
        .data,
    );
    if (method === "PUT") return `Draining ${id}`;
    // The drain is undone even if this read fails.
    const after = get(INSTANCE, { path, query: { consistency: "linearizable" } });
    return after.then(describeUndrained, () => `The drain of ${id} is undone`);
  });
  const endingMaintenance = useAction(async () => {
    const { instances } = await endMaintenance(address);
    return `Maintenance ended on ${address} (${formatCount(instances, "instance")})`;
  });
  const canRegister = useCanOnService("register", name);
  const canMaintain = useCan("admin", "/hosts");
  if (!canRegister && !canMaintain) return null;
  return (
    <div className="muster-bar">
      {canRegister && (
        <Button
          size="sm"
          variant={draining ? "secondary" : "primary"}
          isLoading={drain.isPending}
          isDisabled={drain.isPending || (!draining && isLast === undefined)}
          onClick={() =>
            isLast && !draining
              ? setConfirming(instance)
              : drain.mutate(draining ? "DELETE" : "PUT")
          }
        >
          {draining ? "Undo drain" : "Drain"}
        </Button>
      )}
      {canMaintain &&
        (maintenance === undefined ? (
          <Button size="sm" variant="secondary" onClick={() => setMaintaining(true)}>
            Start host maintenance
          </Button>
        ) : (
          <Button
            size="sm"
            variant="secondary"
            isDisabled={endingMaintenance.isPending}
            onClick={() => endingMaintenance.mutate()}
          >
            End maintenance
          </Button>
        ))}
      {canRegister && (
        <Button size="sm" variant="secondary" isDanger onClick={() => setRemoving(true)}>
          Deregister
        </Button>
      )}
      {confirming && (
        <FormDialog
          title="Drain the last serving instance?"
          action="Drain anyway"
          isDanger
          mutation={{ isPending: drain.isPending, error: null }}
          onSubmit={() => drain.mutate("PUT", { onSettled: () => setConfirming(undefined) })}
          onClose={() => setConfirming(undefined)}
        >
          <p>
            {id} is the only instance of {name.service} that serves traffic. Callers will find no
            instance in this region until you undo the drain or another one passes.
          </p>
        </FormDialog>
      )}
      {maintaining && <BeginMaintenance address={address} onClose={() => setMaintaining(false)} />}
      {removing && (
        <ConfirmByName
          title="Deregister this instance?"
          name={id}
          action="Deregister"
          revision={instance.revision}
          changesSince={() => `The instance is now ${instance.health} at ${address}.`}
          onConfirm={async (ifRevision) => {
            await call("DELETE", INSTANCE, { path, headers, ifRevision });
            notify(`${id} deregistered`);
            onDeregistered();
          }}
          onClose={() => setRemoving(false)}
        >
          <p>
            The instance is removed from discovery immediately, but a running process registers
            again on its next heartbeat. To remove it gracefully, drain it and then stop it.
          </p>
          {isLast && (
            <p>
              <strong>It is the only instance of {name.service} that serves traffic.</strong>
            </p>
          )}
        </ConfirmByName>
      )}
    </div>
  );
}
