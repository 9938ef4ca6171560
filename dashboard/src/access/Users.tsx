import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { useMe } from "../api/me";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Find } from "../ui/Find";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { firstOf } from "../ui/numbers";
import { RowActions } from "../ui/RowActions";
import { Teach } from "../ui/Teach";
import { When } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { deleteUser, useUsers, type User } from "./api";
import { RoleLabels } from "./RoleLabels";
import { UserForm } from "./UserForm";

const SHOWN_MAX = 200;

type Doing =
  | { readonly what: "save"; readonly user?: User }
  | { readonly what: "delete"; readonly user: User };

/** Lists the users who sign in with a password. */
export function Users() {
  const users = useUsers();
  const [search, setSearch] = useUrlState("find");
  const [doing, setDoing] = useState<Doing>();
  const me = useMe().data;
  const close = () => setDoing(undefined);
  const create = <Button onClick={() => setDoing({ what: "save" })}>New user</Button>;
  return (
    <>
      <Loaded query={users}>
        {(all) =>
          all.length === 0 ? (
            <Teach
              title="No users"
              curl={`curl -X PUT $api/access/users/jane -H 'Content-Type: application/json' -d '{"roles":["reader"]}'`}
            >
              <p>Users sign in with a password. Their changes are recorded under their username.</p>
              <p>{create}</p>
            </Teach>
          ) : (
            <>
              <div className="muster-bar access-bar">
                <Find label="Filter by name or role" value={search} onChange={setSearch} />
                <span className="muster-spring" />
                {create}
              </div>
              <UserTable
                users={all.filter(({ name, roles }) =>
                  `${name} ${roles.join(" ")}`.toLowerCase().includes(search.toLowerCase()),
                )}
                onDo={setDoing}
              />
            </>
          )
        }
      </Loaded>
      {doing?.what === "save" && (
        <UserForm {...(doing.user && { user: doing.user })} onClose={close} />
      )}
      {doing?.what === "delete" && (
        <ConfirmByName
          title={`Delete user ${doing.user.name}?`}
          name={doing.user.name}
          action="Delete"
          onConfirm={async () => {
            await deleteUser(doing.user.name);
            notify(`User ${doing.user.name} deleted`);
          }}
          onClose={close}
        >
          <p>
            {me?.kind === "user" && me.name === doing.user.name
              ? "This is your own account. You will be signed out and cannot sign in again."
              : "All of the user's sessions end. Their name remains in the history and audit log."}
          </p>
        </ConfirmByName>
      )}
    </>
  );
}

function UserTable({ users, onDo }: { users: readonly User[]; onDo: (doing: Doing) => void }) {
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
                <RoleLabels of={user.name} roles={user.roles} />
              </Td>
              <Td dataLabel="Last sign-in">
                {user.lastSignIn ? <When at={user.lastSignIn} /> : "never"}
              </Td>
              <Td dataLabel="Created">
                <When at={user.created} />
                {user.createdBy !== "" && ` by ${user.createdBy}`}
              </Td>
              <Td isActionCell>
                <RowActions
                  name={user.name}
                  onEdit={() => onDo({ what: "save", user })}
                  onDelete={() => onDo({ what: "delete", user })}
                />
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      <p className="muster-subtle">{firstOf(SHOWN_MAX, users.length, "user")}</p>
    </>
  );
}
