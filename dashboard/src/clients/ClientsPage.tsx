import { Alert, Switch } from "@patternfly/react-core";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useClients } from "./api";
import "./clients.css";
import { ClientTable } from "./ClientTable";

const DEBOUNCE_MILLIS = 300;

/** Lists the clients that watch or read configuration and services, and what they have received. */
export function ClientsPage() {
  const [search, setSearch] = useUrlState("find");
  const [only, setOnly] = useUrlState("only");
  const behind = only === "behind";
  const clients = useClients(useDebounced(search, DEBOUNCE_MILLIS), behind);
  return (
    <Screen lists="/clients" title="Clients">
      <div className="clients-bar">
        <SearchField
          label="Search by name, address, protocol or library"
          value={search}
          onChange={setSearch}
        />
        <Switch
          label="Outdated only"
          isChecked={behind}
          onChange={(_, checked) => setOnly(checked ? "behind" : "")}
        />
      </div>
      <Loaded query={clients}>
        {(list) => (
          <>
            {list.silentNodes.length > 0 && (
              <Alert
                component="p"
                isInline
                variant="warning"
                title={`No response from ${list.silentNodes.join(", ")}. This list may be incomplete.`}
              />
            )}
            {list.notKept > 0 && (
              <Alert
                component="p"
                isInline
                variant="info"
                title={`Tracking limit reached: ${formatCount(list.notKept, "request")} not shown`}
              />
            )}
            {list.clients.length === 0 ? (
              <NoClients searched={search !== ""} behind={behind} />
            ) : (
              <>
                <ClientTable clients={list.clients} />
                <p className="muster-subtle">
                  {list.total > list.clients.length
                    ? `Showing ${formatNumber(list.clients.length)} of ${formatNumber(list.total)}, most outdated first. Search to narrow the list.`
                    : formatCount(list.total, "client")}
                </p>
              </>
            )}
          </>
        )}
      </Loaded>
    </Screen>
  );
}

function NoClients({ searched, behind }: { searched: boolean; behind: boolean }) {
  if (searched)
    return <EmptyHelp title="No matching clients">Try a different search or filter.</EmptyHelp>;
  if (behind)
    return (
      <EmptyHelp title="No outdated clients">
        All clients have received the latest changes.
      </EmptyHelp>
    );
  return (
    <EmptyHelp
      title="No connected clients"
      curl="curl -N $ns/configs -H 'Accept: text/event-stream' -H 'Muster-Client: me'"
    >
      Clients appear here while they watch for changes with a long poll or a stream, and after they
      read through another product's protocol. For example:
    </EmptyHelp>
  );
}
