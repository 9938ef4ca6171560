import { Label } from "@patternfly/react-core";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { EmptyHelp, inCommand } from "../ui/EmptyHelp";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useSubscribers, type Subscriber } from "./api";
import type { ServiceName } from "../api/instances";
import { MissingSubscribers } from "./DrainProgress";
import { SubscriberName } from "./SubscriberName";
import { isBehind, subscriberKey } from "./traffic";

const COLUMNS: readonly Column<Subscriber>[] = [
  {
    name: "Client",
    width: "minmax(9rem, 2fr)",
    cell: (subscriber) => <SubscriberName subscriber={subscriber} />,
  },
  {
    name: "Confirmed revision",
    width: "minmax(10rem, 1fr)",
    cell: (subscriber) => (
      <>
        {subscriber.confirmed === undefined ? "unconfirmed" : formatNumber(subscriber.confirmed)}{" "}
        {isBehind(subscriber) && (
          <Label isCompact color="orange">
            behind
          </Label>
        )}
      </>
    ),
  },
  {
    name: "Sent revision",
    width: "minmax(8rem, 0.7fr)",
    wideOnly: true,
    cell: ({ told: sent }) => sent !== undefined && formatNumber(sent),
  },
  {
    name: "Query",
    width: "minmax(8rem, 2fr)",
    wideOnly: true,
    cell: ({ query }) => {
      const queryText = decodeURIComponent(query.replaceAll("+", " "));
      return queryText === "" ? (
        <span className="muster-subtle">all instances</span>
      ) : (
        <span className="muster-mono" title={queryText}>
          {queryText}
        </span>
      );
    },
  },
  {
    name: "Connection",
    width: "minmax(7rem, 0.8fr)",
    wideOnly: true,
    cell: ({ kind, node }) => `${kind} on ${node}`,
  },
  {
    name: "Last seen",
    width: "minmax(6rem, 0.7fr)",
    wideOnly: true,
    cell: ({ connected, heardSecondsAgo }) =>
      connected ? "connected" : `${formatNumber(heardSecondsAgo)} s ago`,
  },
];

/** Lists the clients that watch a service, with the revision that each has confirmed. */
export function Subscribers({ name }: { name: ServiceName }) {
  const query = useSubscribers(name);
  const at = `$api/namespaces/${name.namespace}/services/${inCommand(name.service)}/instances`;
  return (
    <Loaded query={query}>
      {({ subscribers, total, silentNodes, notKept }) => (
        <>
          <MissingSubscribers silentNodes={silentNodes} notKept={notKept} />
          {total === 0 ? (
            <EmptyHelp
              title="No subscribers"
              curl={`curl "${at}?health=passing" -H 'Muster-Client: cart-frontend-1' -H 'If-None-Match: "0"' -H 'Prefer: wait=30'`}
            >
              Clients that watch this service appear here. A drain completes when all of them have
              confirmed it.
            </EmptyHelp>
          ) : (
            <>
              <p className="muster-subtle services-lead">
                {subscribers.length < total
                  ? `Showing ${formatNumber(subscribers.length)} of ${formatNumber(total)} subscribers, oldest revision first.`
                  : `${formatCount(total, "subscriber")}, oldest revision first.`}
              </p>
              <VirtualTable
                label="Subscribers"
                rows={subscribers}
                columns={COLUMNS}
                keyOf={subscriberKey}
              />
            </>
          )}
        </>
      )}
    </Loaded>
  );
}
