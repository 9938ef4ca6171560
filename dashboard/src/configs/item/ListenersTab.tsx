import { Alert, Label } from "@patternfly/react-core";
import { Loaded } from "../../ui/Loaded";
import { counted, whole } from "../../ui/numbers";
import { Teach } from "../../ui/Teach";
import { duration } from "../../ui/time";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import type { ItemId, Release } from "./api";
import { useListeners, type Listeners, type Listener } from "./listeners";

/** Lists the clients that watch the item, and whether each is up to date. */
export function ListenersTab({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const listeners = useListeners(id, "all");
  return (
    <Loaded query={listeners}>
      {(known) => <Found id={id} listeners={known} releases={releases} />}
    </Loaded>
  );
}

function Found({
  id,
  listeners,
  releases,
}: {
  id: ItemId;
  listeners: Listeners;
  releases: readonly Release[];
}) {
  const { total, behind, subscribers, notKept, silentNodes } = listeners;
  if (total === 0 && silentNodes.length === 0) {
    return (
      <Teach
        title="No listeners"
        curl={`curl -i -H 'Prefer: wait=30' -H 'If-None-Match: "${listeners.revision}"' $api/namespaces/${id.namespace}/configs/${id.name}`}
      >
        Clients watching this item appear here. This command watches it for 30 seconds:
      </Teach>
    );
  }
  return (
    <div className="item-stack">
      <div className="item-bar">
        {behind === 0 ? (
          <Label color="green">all up to date</Label>
        ) : (
          <Label color="orange">{whole(behind)} outdated</Label>
        )}
        <span className="muster-subtle">
          {counted(total, "listener")}
          {subscribers.length < total && `, ${whole(subscribers.length)} shown`}
          {notKept > 0 && `, ${whole(notKept)} more over the tracking limit`}
        </span>
      </div>
      {silentNodes.length > 0 && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title={`No response from ${silentNodes.join(", ")}. This list may be incomplete.`}
        />
      )}
      <VirtualTable
        label="Listeners"
        rows={subscribers}
        columns={columnsOf(releases)}
        keyOf={({ node, address, client, userAgent, query, kind, prefix }) =>
          [node, address, client, userAgent, query, kind, prefix].join(" ")
        }
      />
    </div>
  );
}

function columnsOf(releases: readonly Release[]): readonly Column<Listener>[] {
  return [
    {
      name: "Client",
      width: "minmax(10rem, 2fr)",
      cell: ({ client, address, userAgent }) => (
        <span title={`${userAgent} at ${address}`}>{client ?? address}</span>
      ),
    },
    {
      name: "Status",
      width: "minmax(9rem, 1fr)",
      cell: ({ behind, confirmed, told }) => (
        <>
          <Label isCompact color={behind ? "orange" : "green"}>
            {behind ? "outdated" : "up to date"}
          </Label>{" "}
          {releaseAt(releases, confirmed ?? told)}
        </>
      ),
    },
    {
      name: "Connection",
      wideOnly: true,
      cell: ({ kind, prefix }) => (
        <>
          {kind === "stream" ? "stream" : "long poll"}
          {prefix !== undefined && ` (${prefix === "" ? "whole namespace" : prefix})`}
        </>
      ),
    },
    { name: "Address", wideOnly: true, cell: ({ address }) => address },
    { name: "Node", width: "6rem", wideOnly: true, cell: ({ node }) => node },
    {
      name: "Last seen",
      width: "7rem",
      wideOnly: true,
      cell: ({ connected, heardSecondsAgo }) =>
        connected ? "connected" : `${duration(heardSecondsAgo * 1000)} ago`,
    },
  ];
}

/** Names the release that was current at this revision. */
function releaseAt(releases: readonly Release[], revision: number | undefined): string {
  if (revision === undefined) return "";
  if (revision === 0) return "no release";
  const had = releases.find((release) => release.revision <= revision);
  if (had !== undefined) return `release ${had.release}`;
  const oldest = releases.at(-1);
  // The revision is older than the retained history.
  return oldest === undefined ? "" : `before release ${oldest.release}`;
}
