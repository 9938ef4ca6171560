import { Label } from "@patternfly/react-core";
import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { Allowed } from "../ui/Allowed";
import { Loaded } from "../ui/Loaded";
import { formatBytes, formatCount, formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { RelativeTime } from "../ui/time";
import { treeAddress } from "../ui/treeScreens";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { usePrimitive } from "./api";
import { treePathOf } from "./kinds";
import { Note } from "./Section";
import { PrimitiveScreen, type PrimitiveId } from "./PrimitiveScreen";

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
  const queue = usePrimitive<Schemas["QueueDetail"]>(
    primitive.namespace,
    "queues",
    primitive.name,
    LISTED_MAX,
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
