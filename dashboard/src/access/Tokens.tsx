import { Button, Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState } from "react";
import { useMe } from "../api/me";
import { ConfirmByName } from "../ui/ConfirmByName";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { formatTotal } from "../ui/numbers";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useNow, RelativeTime } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { deleteToken, useTokens, type Token } from "./api";
import { NewToken } from "./NewToken";
import { RoleLabels } from "./RoleLabels";

const SHOWN_MAX = 200;

/** Lists the tokens with their roles and last use. */
export function Tokens() {
  const tokens = useTokens();
  const [search, setSearch] = useUrlState("find");
  const [creating, setCreating] = useState(false);
  const [deleting, setDeleting] = useState<string>();
  const me = useMe().data;
  const isOwn = me?.kind === "token" && me.name === deleting;
  const create = <Button onClick={() => setCreating(true)}>New token</Button>;
  return (
    <>
      <Loaded query={tokens}>
        {(all) =>
          all.length === 0 ? (
            <EmptyHelp
              title="No tokens"
              curl={`curl -X POST $api/access/tokens -H 'Content-Type: application/json' -d '{"name":"ci","roles":["reader"]}'`}
            >
              <p>Applications and scripts use tokens to authenticate to the API.</p>
              <p>{create}</p>
            </EmptyHelp>
          ) : (
            <>
              <div className="muster-bar access-bar">
                <SearchField label="Filter by name or role" value={search} onChange={setSearch} />
                <span className="muster-spacer" />
                {create}
              </div>
              <TokenTable
                tokens={all.filter(({ name, roles }) =>
                  `${name} ${roles.join(" ")}`.toLowerCase().includes(search.toLowerCase()),
                )}
                onDelete={setDeleting}
              />
            </>
          )
        }
      </Loaded>
      {creating && <NewToken onClose={() => setCreating(false)} />}
      {deleting !== undefined && (
        <ConfirmByName
          title={`Delete token ${deleting}?`}
          name={deleting}
          action="Delete"
          revision={tokens.data?.find(({ name }) => name === deleting)?.revision}
          changesSince={() => "The token was used or replaced."}
          onConfirm={async (revision) => {
            await deleteToken(deleting, revision);
            notify(`Token ${deleting} deleted`);
          }}
          onClose={() => setDeleting(undefined)}
        >
          <p>
            {isOwn
              ? "You are signed in with this token and will be signed out immediately."
              : "Clients that use this token lose access immediately."}
          </p>
        </ConfirmByName>
      )}
    </>
  );
}

function TokenTable({
  tokens,
  onDelete,
}: {
  tokens: readonly Token[];
  onDelete: (name: string) => void;
}) {
  return (
    <>
      <Table aria-label="Tokens" variant="compact">
        <Thead>
          <Tr>
            <Th>Name</Th>
            <Th>Roles</Th>
            <Th>Last used</Th>
            <Th>Expires</Th>
            <Th>Created</Th>
            <Th screenReaderText="Actions" />
          </Tr>
        </Thead>
        <Tbody>
          {tokens.slice(0, SHOWN_MAX).map((token) => (
            <Tr key={token.name}>
              <Td dataLabel="Name">{token.name}</Td>
              <Td dataLabel="Roles">
                <RoleLabels owner={token.name} roles={token.roles} />
              </Td>
              <Td dataLabel="Last used">
                {token.lastUsed ? <RelativeTime at={token.lastUsed} /> : "never"}
              </Td>
              <Td dataLabel="Expires">
                <Expires at={token.expires} />
              </Td>
              <Td dataLabel="Created">
                <RelativeTime at={token.created} />
                {token.createdBy !== "" && ` by ${token.createdBy}`}
              </Td>
              <Td isActionCell>
                <Button
                  variant="link"
                  isInline
                  isDanger
                  aria-label={`Delete ${token.name}`}
                  onClick={() => onDelete(token.name)}
                >
                  Delete
                </Button>
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
      <p className="muster-subtle">{formatTotal(SHOWN_MAX, tokens.length, "token")}</p>
    </>
  );
}

function Expires({ at }: { at: string | undefined }) {
  const now = useNow();
  if (at === undefined) return "never";
  return Date.parse(at) > now ? <RelativeTime at={at} /> : <Label color="red">Expired</Label>;
}
