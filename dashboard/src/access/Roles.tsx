import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { RowActions } from "../ui/RowActions";
import { useRoles } from "../api/roles";
import { deleteRole, type Role } from "./api";
import { RoleForm } from "./RoleForm";

type OpenDialog =
  | { readonly kind: "save"; readonly role?: Role }
  | { readonly kind: "delete"; readonly role: Role };

/** Lists the roles and their grants. */
export function Roles() {
  const roles = useRoles();
  const [dialog, setDialog] = useState<OpenDialog>();
  const close = () => setDialog(undefined);
  return (
    <>
      <div className="muster-bar access-bar">
        <span className="muster-subtle">
          Users and tokens have the combined permissions of their roles. Everything else is denied.
        </span>
        <span className="muster-spacer" />
        <Button onClick={() => setDialog({ kind: "save" })}>New role</Button>
      </div>
      <Loaded query={roles}>
        {(all) => (
          <Table aria-label="Roles" variant="compact">
            <Thead>
              <Tr>
                <Th width={20}>Role</Th>
                <Th>Permissions</Th>
                <Th screenReaderText="Actions" />
              </Tr>
            </Thead>
            <Tbody>
              {all.map((role) => (
                <Tr key={role.name}>
                  <Td dataLabel="Role">
                    {role.name} {role.builtIn && <Label isCompact>built-in</Label>}
                    <div className="muster-subtle">{role.description}</div>
                    {role.holders.map((holder) => (
                      <div key={holder} className="muster-mono">
                        {holder}
                      </div>
                    ))}
                  </Td>
                  <Td dataLabel="Permissions">
                    {role.grants.length === 0 && "none"}
                    {role.grants.map((grant, index) => (
                      <div key={index}>
                        {grant.verbs.join(", ")} on <span className="muster-mono">{grant.on}</span>
                      </div>
                    ))}
                  </Td>
                  <Td isActionCell>
                    {!role.builtIn && (
                      <RowActions
                        name={role.name}
                        onEdit={() => setDialog({ kind: "save", role })}
                        onDelete={() => setDialog({ kind: "delete", role })}
                      />
                    )}
                  </Td>
                </Tr>
              ))}
            </Tbody>
          </Table>
        )}
      </Loaded>
      {dialog?.kind === "save" && (
        <RoleForm {...(dialog.role && { role: dialog.role })} onClose={close} />
      )}
      {dialog?.kind === "delete" && (
        <ConfirmByName
          title={`Delete role ${dialog.role.name}?`}
          name={dialog.role.name}
          action="Delete"
          revision={roles.data?.find(({ name }) => name === dialog.role.name)?.revision}
          changesSince={() => "The role was edited or replaced."}
          onConfirm={async (revision) => {
            await deleteRole(dialog.role.name, revision);
            notify(`Role ${dialog.role.name} deleted`);
          }}
          onClose={close}
        >
          <p>A role cannot be deleted while it is assigned to a user or token.</p>
        </ConfirmByName>
      )}
    </>
  );
}
