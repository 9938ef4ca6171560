import {
  Button,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
  Label,
  Title,
} from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useState, type ReactNode } from "react";
import { Link, useParams } from "react-router";
import { useIsUnknownNamespace } from "../api/namespaces";
import { useCan } from "../api/permissions";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { formatDuration, RelativeTime } from "../ui/time";
import { screenOf, treeAddress } from "../ui/treeScreens";
import { useSession, type SessionDetail } from "./api";
import { EndSession } from "./EndSession";
import { TimeLeft } from "./TimeLeft";
import "./sessions.css";

/** Shows a session and the ephemeral nodes that it owns. */
export function SessionPage() {
  const { id = "" } = useParams();
  const session = useSession(id);
  const ended = session.error?.code === "unknown-session";
  const canEnd = useCan("admin", "/sessions") && session.data !== undefined && !ended;
  const [ending, setEnding] = useState(false);
  return (
    <Screen
      title={session.data?.owner || id}
      breadcrumbs={[["Sessions", "/sessions"]]}
      labels={ended && <Label color="red">ended</Label>}
      actions={
        canEnd && (
          <Button variant="secondary" isDanger onClick={() => setEnding(true)}>
            End session
          </Button>
        )
      }
    >
      {ended ? (
        <p>This session has ended. Its locks and ephemeral nodes were released.</p>
      ) : (
        <Loaded query={session}>
          {(detail) => (
            <>
              <SessionSummary session={detail} />
              <EphemeralNodes session={detail} />
              {ending && <EndSession session={detail} onClose={() => setEnding(false)} />}
            </>
          )}
        </Loaded>
      )}
    </Screen>
  );
}

function SessionSummary({ session }: { session: SessionDetail }) {
  const fields: readonly (readonly [string, ReactNode])[] = [
    ["Session", <span className="muster-mono">{session.id}</span>],
    ["Created", <RelativeTime at={session.openedMillis} />],
    ["TTL", formatDuration(session.ttlSeconds * 1000)],
    ["Expires in", <TimeLeft session={session} />],
  ];
  return (
    <DescriptionList isCompact isAutoFit autoFitMinModifier={{ default: "10rem" }}>
      {fields.map(([name, value]) => (
        <DescriptionListGroup key={name}>
          <DescriptionListTerm>{name}</DescriptionListTerm>
          <DescriptionListDescription>{value}</DescriptionListDescription>
        </DescriptionListGroup>
      ))}
    </DescriptionList>
  );
}

function EphemeralNodes({ session }: { session: SessionDetail }) {
  const isUnknown = useIsUnknownNamespace();
  return (
    <>
      <Title headingLevel="h2" size="lg" className="sessions-owned">
        Ephemeral nodes
      </Title>
      {session.paths.length === 0 ? (
        <p className="muster-subtle">This session owns no nodes.</p>
      ) : (
        <Table aria-label="Ephemeral nodes" variant="compact">
          <Thead>
            <Tr>
              <Th>Resource</Th>
              <Th>Node</Th>
            </Tr>
          </Thead>
          <Tbody>
            {session.paths.map((path) => {
              const screen = screenOf(path, isUnknown);
              return (
                <Tr key={path}>
                  <Td dataLabel="Resource">
                    {screen ? <Link to={screen.to}>{screen.name}</Link> : "ephemeral node"}
                  </Td>
                  <Td dataLabel="Node" modifier="breakWord">
                    <Link to={treeAddress(path)} className="muster-mono">
                      {path}
                    </Link>
                  </Td>
                </Tr>
              );
            })}
          </Tbody>
        </Table>
      )}
      {session.nodes > session.paths.length && (
        <p className="muster-subtle">
          Showing {formatNumber(session.paths.length)} of {formatNumber(session.nodes)}.
        </p>
      )}
    </>
  );
}
