import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { useMe } from "../api/me";
import { ConfirmByName } from "../ui/ConfirmByName";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { formatTotal } from "../ui/numbers";
import { RowActions } from "../ui/RowActions";
import { EmptyHelp } from "../ui/EmptyHelp";
import { RelativeTime } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { deleteUser, useUsers, type User } from "./api";
import { RoleLabels } from "./RoleLabels";
import { UserForm } from "./UserForm";

const SHOWN_MAX = 200;

type OpenDialog =
  | { readonly kind: "save"; readonly user?: User }
  | { readonly kind: "delete"; readonly user: User };

/** Lists the users who sign in with a password. */
export function Users() {
  const users = useUsers();
  const [search, setSearch] = useUrlState("find");
  const [dialog, setDialog] = useState<OpenDialog>();
  const me = useMe().data;
  const close = () => setDialog(undefined);
  const create = <Button onClick={() => setDialog({ kind: "save" })}>New user</Button>;
  return (
    <>
      <Loaded query={users}>
        {(all) =>
          all.length === 0 ? (
            <EmptyHelp
              title="No users"
              curl={`curl -X PUT $api/access/users/jane -H 'Content-Type: application/json' -d '{"roles":["reader"]}'`}
            >
              <p>Users sign in with a password. Their changes are recorded under their username.</p>
              <p>{create}</p>
            </EmptyHelp>
          ) : (
            <>
              <div className="muster-bar access-bar">
                <SearchField label="Filter by name or role" value={search} onChange={setSearch} />
                <span className="muster-spacer" />
                {create}
              </div>
              <UserTable
                users={all.filter(({ name, roles }) =>
                  `${name} ${roles.join(" ")}`.toLowerCase().includes(search.toLowerCase()),
                )}
                onAction={setDialog}
              />
            </>
          )
        }
      </Loaded>
      {dialog?.kind === "save" && (
        <UserForm {...(dialog.user && { user: dialog.user })} onClose={close} />
      )}
      {dialog?.kind === "delete" && (
        <ConfirmByName
          title={`Delete user ${dialog.user.name}?`}
          name={dialog.user.name}
          action="Delete"
          revision={users.data?.find(({ name }) => name === dialog.user.name)?.revision}
          changesSince={() => "The user has signed in, or was edited or replaced."}
          onConfirm={async (revision) => {
            await deleteUser(dialog.user.name, revision);
            notify(`User ${dialog.user.name} deleted`);
          }}
          onClose={close}
        >
          <p>
            {me?.kind === "user" && me.name === dialog.user.name
              ? "This is your own account. You will be signed out and cannot sign in again."
              : "All of the user's sessions end. Their name remains in the history and audit log."}
          </p>
        </ConfirmByName>
      )}
    </>
  );
}

function UserTable({
  users,
  onAction,
}: {
  users: readonly User[];
  onAction: (dialog: OpenDialog) => void;
}) {
  return (
    <>
      <Table aria-label="Users" variant="compact">
        <Thead>
          <Tr>
            <Th>Name</Th>
            <Th>Roles</Th>
            <Th>Last sign-in</Th>
            <Th>Created</Th>
            <Th screenReaderText="Actions" />
          </Tr>
        </Thead>
        <Tbody>
          {users.slice(0, SHOWN_MAX).map((user) => (
            <Tr key={user.name}>
              <Td dataLabel="Name">
                {user.name}{" "}
                {user.disabled && (
                  <Label isCompact color="orange">
                    disabled
                  </Label>
                )}
              </Td>
              <Td dataLabel="Roles">
                <RoleLabels owner={user.name} roles={user.roles} />
              </Td>
              <Td dataLabel="Last sign-in">
                {user.lastSignIn ? <RelativeTime at={user.lastSignIn} /> : "never"}
              </Td>
              <Td dataLabel="Created">
                <RelativeTime at={user.created} />
                {user.createdBy !== "" && ` by ${user.createdBy}`}
              </Td>
              <Td isActionCell>
                <RowActions
                  name={user.name}
                  onEdit={() => onAction({ kind: "save", user })}
                  onDelete={() => onAction({ kind: "delete", user })}
                />
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      <p className="muster-subtle">{formatTotal(SHOWN_MAX, users.length, "user")}</p>
    </>
  );
}
