import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { call } from "../api/http";
import { useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { notify } from "../ui/notices";
import { counted } from "../ui/numbers";
import {
  endMaintenance,
  pathOf,
  useCanOnService,
  type InstanceDetail,
  type ServiceName,
} from "./api";
import { BeginMaintenance } from "./BeginMaintenance";
import { useAct } from "./Parts";

/** The drain, maintenance and deregister actions of an instance. */
export function InstanceActions({
  name,
  instance,
  onGone,
}: {
  name: ServiceName;
  instance: InstanceDetail;
  onGone: () => void;
}) {
  const { id, address, draining, maintenance } = instance;
  const [maintaining, setMaintaining] = useState(false);
  const [removing, setRemoving] = useState(false);
  const drain = useAct(async () => {
    await call(draining ? "DELETE" : "PUT", pathOf(name, "instances", id, "drain"));
    return draining ? `${id} is back in service` : `Draining ${id}`;
  });
  const returning = useAct(async () => {
    const { instances } = await endMaintenance(address);
    return `Maintenance ended on ${address} (${counted(instances, "instance")})`;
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
          isDisabled={drain.isPending}
          onClick={() => drain.mutate()}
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
            isDisabled={returning.isPending}
            onClick={() => returning.mutate()}
          >
            End maintenance
          </Button>
        ))}
      {canRegister && (
        <Button size="sm" variant="secondary" isDanger onClick={() => setRemoving(true)}>
          Deregister
        </Button>
      )}
      {maintaining && <BeginMaintenance address={address} onClose={() => setMaintaining(false)} />}
      {removing && (
        <ConfirmByName
          title="Deregister this instance?"
          name={id}
          action="Deregister"
          revision={instance.revision}
          meanwhile={() => `The instance is now ${instance.health} at ${address}.`}
          onConfirm={async (ifRevision) => {
            await call("DELETE", pathOf(name, "instances", id), { ifRevision });
            notify(`${id} deregistered`);
            onGone();
          }}
          onClose={() => setRemoving(false)}
        >
          <p>
            The instance is removed from discovery immediately, but a running process registers
            again on its next heartbeat. To remove it gracefully, drain it and then stop it.
          </p>
        </ConfirmByName>
      )}
    </div>
  );
}
