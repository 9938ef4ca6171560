import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { useNavigate } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { instanceAddress } from "../ui/addresses";
import { FormDialog } from "../ui/FormDialog";
import { NameField } from "../ui/NameField";
import { CheckFields, useChecksAreOff } from "./CheckFields";
import { newCheck } from "./checks";
import { registerPersistent } from "./registrations";

interface Props {
  readonly namespace: string;
  /** The service that the form starts with. */
  readonly service?: string;
}

/** The button and the form that register what cannot register itself, such as a database. */
export function RegisterInstance({ namespace, service = "" }: Props) {
  const [isOpen, setOpen] = useState(false);
  const { canWithin } = usePermissions();
  if (!canWithin("register", resourceIn(namespace, "services", service))) return null;
  return (
    <>
      <Button variant="secondary" onClick={() => setOpen(true)}>
        Register instance
      </Button>
      {isOpen && <Dialog namespace={namespace} service={service} onClose={() => setOpen(false)} />}
    </>
  );
}

function Dialog({
  namespace,
  service: initial,
  onClose,
}: Required<Props> & { onClose: () => void }) {
  const navigate = useNavigate();
  const [fields, setFields] = useState({ service: initial, id: "", address: "", port: "" });
  const [check, setCheck] = useState(useChecksAreOff() ? undefined : newCheck());
  const { service, id, address, port } = fields;
  const portError = /^\d*$/.test(port) ? "" : "Enter a number.";
  const registering = useMutation({
    mutationFn: () =>
      registerPersistent(
        { namespace, service, id },
        { address, port: Number(port), checks: check && [check] },
      ),
    onSuccess: () => {
      onClose();
      void navigate(instanceAddress(namespace, service, id));
    },
  });
  const field = (name: keyof typeof fields) => ({
    id: `instance-${name}`,
    value: fields[name],
    onChange: (value: string) => setFields({ ...fields, [name]: value.trim() }),
  });
  return (
    <FormDialog
      title="Register an instance"
      description="For a database or another server that sends no heartbeats. It stays registered until you deregister it."
      action="Register"
      isReady={!Object.values(fields).includes("") && portError === ""}
      mutation={registering}
      onSubmit={registering.mutate}
      onClose={onClose}
    >
      <div className="services-fields">
        <NameField label="Service" placeholder="orders-db" {...field("service")} />
        <NameField label="Instance ID" placeholder="primary" {...field("id")} />
      </div>
      <div className="services-fields">
        <NameField label="Address" placeholder="10.0.0.5" {...field("address")} />
        <NameField label="Port" placeholder="5432" validationError={portError} {...field("port")} />
      </div>
      <CheckFields original={newCheck()} check={check} onChange={setCheck} />
    </FormDialog>
  );
}
