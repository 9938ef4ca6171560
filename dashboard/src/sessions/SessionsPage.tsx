import { useMemo } from "react";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { SessionLink } from "../ui/SessionLink";
import { EmptyHelp } from "../ui/EmptyHelp";
import { formatDuration, RelativeTime } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useSessions, type Session } from "./api";
import { TimeLeft } from "./TimeLeft";
import "./sessions.css";

const COLUMNS: readonly Column<Session>[] = [
  {
    name: "Owner",
    width: "minmax(8rem, 2fr)",
    cell: ({ owner }) => owner || <span className="muster-subtle">unnamed</span>,
  },
  { name: "Session", width: "11.5rem", cell: ({ id }) => <SessionLink id={id} /> },
  { name: "Nodes", width: "6rem", cell: ({ nodes }) => formatNumber(nodes), wideOnly: true },
  {
    name: "Created",
    width: "10rem",
    cell: ({ openedMillis }) => <RelativeTime at={openedMillis} />,
    wideOnly: true,
  },
  {
    name: "TTL",
    width: "8rem",
    cell: ({ ttlSeconds }) => formatDuration(ttlSeconds * 1000),
    wideOnly: true,
  },
  {
    name: "Expires in",
    width: "7.5rem",
    cell: (session) => <TimeLeft session={session} />,
    wideOnly: true,
  },
];

/** Lists the open sessions. */
export function SessionsPage() {
  const sessions = useSessions();
  return (
    <Screen title="Sessions">
      <Loaded query={sessions}>
        {({ entries, complete }) =>
          entries.length === 0 ? (
            <EmptyHelp
              title="No sessions"
              curl={`curl -X POST $api/sessions -H 'Content-Type: application/json' -d '{"ttlSeconds": 300, "owner": "billing on host 7"}'`}
            >
              A client keeps its session alive with heartbeats. Its locks, memberships and ephemeral
              nodes are released when the session ends.
            </EmptyHelp>
          ) : (
            <SessionTable sessions={entries} complete={complete} />
          )
        }
      </Loaded>
    </Screen>
  );
}

function SessionTable({ sessions, complete }: { sessions: readonly Session[]; complete: boolean }) {
  const [search, setSearch] = useUrlState("search");
  const found = useMemo(() => {
    const needle = search.trim().toLowerCase();
    return sessions.filter(({ id, owner }) => `${owner} ${id}`.toLowerCase().includes(needle));
  }, [sessions, search]);
  return (
    <>
      <div className="sessions-bar">
        <SearchField label="Filter by owner or ID" value={search} onChange={setSearch} />
        <span className="muster-subtle">
          {found.length < sessions.length && `${formatNumber(found.length)} of `}
          {complete
            ? formatCount(sessions.length, "session")
            : `the first ${formatNumber(sessions.length)}`}
        </span>
      </div>
      <VirtualTable label="Sessions" rows={found} columns={COLUMNS} keyOf={({ id }) => id} />
    </>
  );
}
