import {
  Button,
  Checkbox,
  FormFieldGroup,
  FormFieldGroupHeader,
  FormGroup,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { FormDialog } from "../ui/FormDialog";
import { NameField } from "../ui/NameField";
import { Hint } from "../ui/Hint";
import { notify } from "../ui/notices";
import { showWarnings } from "../ui/warnings";
import { useRoles } from "../api/roles";
import { useConflict } from "../ui/useConflict";
import { getRole, saveRole, VERBS, type Role } from "./api";
import { ConflictAlert, mergeField } from "./conflict";

interface GrantDraft {
  readonly verbs: readonly string[];
  readonly on: string;
}

const DEFAULT_GRANT: GrantDraft = { verbs: ["read"], on: "" };

function grantsOf(role: Role | undefined) {
  return role?.grants.map(({ verbs, on }) => ({ verbs, on }));
}

/** Creates or edits a role. */
export function RoleForm({ role, onClose }: { role?: Role; onClose: () => void }) {
  const [name, setName] = useState(role?.name ?? "");
  const [description, setDescription] = useState(role?.description ?? "");
  const [grants, setGrants] = useState<readonly GrantDraft[]>(grantsOf(role) ?? [DEFAULT_GRANT]);
  const [holders, setHolders] = useState(role?.holders.join("\n") ?? "");
  const roles = useRoles();
  // The server also rejects a duplicate name.
  const isTaken = role === undefined && roles.data?.some((other) => other.name === name) === true;
  const client = useQueryClient();
  const conflict = useConflict(role, () => getRole(name));
  const { base } = conflict;
  const typedGrants = grants.map(({ verbs, on }) => ({ verbs: [...verbs], on: on.trim() }));
  const typedHolders = holders.split("\n").flatMap((line) => line.trim() || []);
  const saving = useMutation({
    mutationFn: () =>
      saveRole(name, base?.revision ?? 0, {
        description: mergeField(description, role?.description, base?.description),
        grants: mergeField(typedGrants, grantsOf(role), grantsOf(base)),
        holders: mergeField(typedHolders, role?.holders, base?.holders),
      }),
    onError: conflict.onError,
    onSuccess: ({ data }) => {
      showWarnings(data);
      notify(role === undefined ? `Role ${name} created` : `Role ${name} updated`);
      void client.invalidateQueries({ queryKey: ["access"] });
      onClose();
    },
  });
  const change = (index: number, changed: Partial<GrantDraft>) =>
    setGrants(grants.map((grant, at) => (at === index ? { ...grant, ...changed } : grant)));
  return (
    <FormDialog
      title={role === undefined ? "New role" : `Edit ${role.name}`}
      action={role === undefined ? "Create" : "Save"}
      isReady={
        !conflict.newer &&
        name !== "" &&
        !isTaken &&
        grants.every(({ verbs, on }) => verbs.length > 0 && on.startsWith("/"))
      }
      mutation={conflict.newer ? undefined : saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      {role === undefined && (
        <NameField
          id="role-name"
          placeholder="payment"
          value={name}
          validationError={isTaken ? "A role with this name already exists." : ""}
          onChange={setName}
        />
      )}
      <FormGroup label="Description" fieldId="role-description">
        <TextInput
          id="role-description"
          value={description}
          onChange={(_, value) => setDescription(value)}
        />
      </FormGroup>
      <FormGroup label="Bound identities" fieldId="role-holders">
        <TextArea
          id="role-holders"
          spellCheck={false}
          autoComplete="off"
          className="muster-mono"
          value={holders}
          onChange={(_, value) => setHolders(value)}
        />
        <Hint>
          Identities that get this role without a token, one per line: dns:payment.shop or
          uri:spiffe://… (client certificate), group:shop-devs (single sign-on),
          serviceaccount:shop/payment (Kubernetes), sasl:kafka or zookeeper:anyone (ZooKeeper port).
        </Hint>
      </FormGroup>
      {grants.map((grant, index) => (
        <FormFieldGroup
          key={index}
          header={
            <FormFieldGroupHeader
              titleText={{ text: `Grant ${index + 1}`, id: `grant-${index}` }}
              actions={
                <Button
                  variant="link"
                  isInline
                  aria-label={`Remove grant ${index + 1}`}
                  onClick={() => setGrants(grants.filter((_, at) => at !== index))}
                >
                  Remove
                </Button>
              }
            />
          }
        >
          <FormGroup label="Resource" fieldId={`grant-on-${index}`}>
            <TextInput
              id={`grant-on-${index}`}
              spellCheck={false}
              autoComplete="off"
              className="muster-mono"
              placeholder="/namespaces/shop"
              value={grant.on}
              onChange={(_, on) => change(index, { on })}
            />
            <Hint>
              Includes everything under this path. Examples: /namespaces/shop,
              /namespaces/shop/services/payment, /namespaces/team-a-*
            </Hint>
          </FormGroup>
          <FormGroup role="group" isStack label="Permissions" fieldId={`grant-verbs-${index}`}>
            {VERBS.map(([verb, meaning]) => (
              <Checkbox
                key={verb}
                id={`grant-${index}-${verb}`}
                label={verb}
                description={meaning}
                isChecked={grant.verbs.includes(verb)}
                onChange={(_, checked) =>
                  change(index, {
                    verbs: VERBS.map(([each]) => each).filter((each) =>
                      each === verb ? checked : grant.verbs.includes(each),
                    ),
                  })
                }
              />
            ))}
          </FormGroup>
        </FormFieldGroup>
      ))}
      <Button variant="link" isInline onClick={() => setGrants([...grants, DEFAULT_GRANT])}>
        Add grant
      </Button>
      {conflict.newer && (
        <ConflictAlert
          onAccept={() => {
            saving.reset();
            conflict.accept();
          }}
        />
      )}
    </FormDialog>
  );
}
