import { Alert, Label } from "@patternfly/react-core";
import { ConfigStatus } from "../../ui/ConfigStatus";
import { Loaded } from "../../ui/Loaded";
import { formatCount, formatNumber } from "../../ui/numbers";
import { EmptyHelp, inCommand } from "../../ui/EmptyHelp";
import { formatDuration } from "../../ui/time";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import { ListenerStatus } from "../ListenerStatus";
import type { Release } from "./api";
import type { ItemId } from "../../api/items";
import { useListeners, type Listeners, type Listener } from "./listeners";
import { processName } from "../../ui/processName";

/** Lists the clients that watch the item, and whether each is up to date. */
export function ListenersTab({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const listeners = useListeners(id, "all");
  return (
    <Loaded query={listeners}>
      {(data) => <ListenerTable id={id} listeners={data} releases={releases} />}
    </Loaded>
  );
}

function ListenerTable({
  id,
  listeners,
  releases,
}: {
  id: ItemId;
  listeners: Listeners;
  releases: readonly Release[];
}) {
  const { total, subscribers, notKept, silentNodes } = listeners;
  if (total === 0 && silentNodes.length === 0) {
    return (
      <EmptyHelp
        title="No listeners"
        curl={`curl -i -H 'Prefer: wait=30' -H 'If-None-Match: "${listeners.revision}"' $ns/configs/${inCommand(id.name)}`}
      >
        Clients watching this item appear here. This command watches it for 30 seconds:
      </EmptyHelp>
    );
  }
  return (
    <div className="item-stack">
      <div className="item-bar">
        <ListenerStatus counts={{ ...listeners, listeners: total }} />
        <span className="muster-subtle">
          {formatCount(total, "listener")}
          {subscribers.length < total && `, ${formatNumber(subscribers.length)} shown`}
          {notKept > 0 && `, ${formatNumber(notKept)} more over the tracking limit`}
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
      cell: ({ address, userAgent, ...listener }) => (
        <span title={`${userAgent} at ${address}`}>{processName(listener) ?? address}</span>
      ),
    },
    {
      name: "Status",
      width: "minmax(12rem, 1fr)",
      cell: ({ behind, status = "current", confirmed, told: sent }) => (
        <>
          {status !== "current" ? (
            <ConfigStatus status={status} />
          ) : (
            <Label isCompact color={behind ? "orange" : "green"}>
              {behind ? "outdated" : "up to date"}
            </Label>
          )}{" "}
          {releaseAt(releases, confirmed ?? sent)}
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
        connected ? "connected" : `${formatDuration(heardSecondsAgo * 1000)} ago`,
    },
  ];
}

/** Names the release that was current at this revision. */
function releaseAt(releases: readonly Release[], revision: number | undefined): string {
  if (revision === undefined) return "";
  if (revision === 0) return "no release";
  const match = releases.find((release) => release.revision <= revision);
  if (match !== undefined) return `release ${match.release}`;
  const oldest = releases.at(-1);
  // The revision is older than the retained history.
  return oldest === undefined ? "" : `before release ${oldest.release}`;
}
