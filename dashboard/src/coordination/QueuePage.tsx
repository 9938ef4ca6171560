import { Label } from "@patternfly/react-core";
import { Link } from "react-router";
import { get, type Schemas } from "../api/http";
import { Allowed } from "../ui/Allowed";
import { Loaded } from "../ui/Loaded";
import { formatBytes, formatCount, formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import { treeAddress } from "../ui/treeScreens";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { usePrimitive } from "./api";
import { treePathOf, type PrimitiveId } from "./kinds";
import { Note } from "./Section";
import { PrimitiveScreen } from "./PrimitiveScreen";

type QueueItem = Schemas["QueueDetail"]["items"][number];

const LISTED_MAX = 1_000;

const COLUMNS: readonly Column<QueueItem>[] = [
  { name: "Item", width: "7rem", cell: ({ id }) => id },
  {
    name: "Held by",
    width: "minmax(11.5rem, 1fr)",
    cell: ({ holder }) =>
      holder ? (
        <SessionLink id={holder.session} />
      ) : (
        <span className="muster-subtle">unclaimed</span>
      ),
  },
  {
    name: "Held since",
    width: "10rem",
    cell: ({ holder }) => holder && <RelativeTime at={holder.sinceMillis} />,
    wideOnly: true,
  },
  { name: "Token", width: "8rem", cell: ({ holder }) => holder?.token, wideOnly: true },
  { name: "Type", width: "12rem", cell: ({ contentType }) => contentType, wideOnly: true },
  { name: "Size", width: "6rem", cell: ({ size }) => formatBytes(size), wideOnly: true },
  {
    name: "Added",
    width: "10rem",
    cell: ({ addedMillis }) => <RelativeTime at={addedMillis} />,
    wideOnly: true,
  },
];

/** Lists a queue's items, oldest first, with the sessions that claimed them. */
export function QueuePage(primitive: PrimitiveId) {
  const path = { namespace: primitive.namespace, queue: primitive.name };
  const queue = usePrimitive(primitive, "queues", (signal) =>
    get("namespaces/{namespace}/queues/{queue}", { path, query: { limit: LISTED_MAX }, signal }),
  );
  return (
    <PrimitiveScreen
      primitive={primitive}
      kind="queues"
      actions={
        <Allowed verb="admin" on="/">
          <Link to={treeAddress(`${treePathOf(primitive.namespace, "queues")}/${primitive.name}`)}>
            View in tree
          </Link>
        </Allowed>
      }
      labels={
        queue.data && (
          <Label color={queue.data.length > 0 ? "blue" : "grey"}>
            {formatCount(queue.data.length, "item")}, {formatNumber(queue.data.held)} held
          </Label>
        )
      }
    >
      <Loaded query={queue}>
        {({ items, length }) =>
          items.length === 0 ? (
            <Note>The queue is empty.</Note>
          ) : (
            <>
              <VirtualTable
                label="Items"
                rows={items}
                columns={COLUMNS}
                keyOf={({ id }) => String(id)}
              />
              {items.length < length && (
                <Note>Showing the oldest {formatNumber(items.length)}.</Note>
              )}
            </>
          )
        }
      </Loaded>
    </PrimitiveScreen>
  );
}
