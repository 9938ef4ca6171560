import { Label } from "@patternfly/react-core";
import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { Allowed } from "../ui/Allowed";
import { Loaded } from "../ui/Loaded";
import { bytes, counted, whole } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { When } from "../ui/time";
import { treeAddress } from "../ui/treeScreens";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useThing } from "./api";
import { nodeOf } from "./kinds";
import { Nothing } from "./Section";
import { ThingScreen, type PageOf } from "./ThingScreen";

type ItemLine = Schemas["QueueDetail"]["items"][number];

const LISTED_MAX = 1_000;

const COLUMNS: readonly Column<ItemLine>[] = [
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
    cell: ({ holder }) => holder && <When at={holder.sinceMillis} />,
    wideOnly: true,
  },
  { name: "Token", width: "8rem", cell: ({ holder }) => holder?.token, wideOnly: true },
  { name: "Type", width: "12rem", cell: ({ contentType }) => contentType, wideOnly: true },
  { name: "Size", width: "6rem", cell: ({ size }) => bytes(size), wideOnly: true },
  {
    name: "Added",
    width: "10rem",
    cell: ({ addedMillis }) => <When at={addedMillis} />,
    wideOnly: true,
  },
];

/** Lists a queue's items, oldest first, with the sessions that claimed them. */
export function QueuePage(of: PageOf) {
  const queue = useThing<Schemas["QueueDetail"]>(of.namespace, "queues", of.name, LISTED_MAX);
  return (
    <ThingScreen
      of={of}
      kind="queues"
      actions={
        <Allowed verb="admin" on="/">
          <Link to={treeAddress(`${nodeOf(of.namespace, "queues")}/${of.name}`)}>View in tree</Link>
        </Allowed>
      }
      labels={
        queue.data && (
          <Label color={queue.data.length > 0 ? "blue" : "grey"}>
            {counted(queue.data.length, "item")}, {whole(queue.data.held)} held
          </Label>
        )
      }
    >
      <Loaded query={queue}>
        {({ items, length }) =>
          items.length === 0 ? (
            <Nothing>The queue is empty.</Nothing>
          ) : (
            <>
              <VirtualTable
                label="Items"
                rows={items}
                columns={COLUMNS}
                keyOf={({ id }) => String(id)}
              />
              {items.length < length && (
                <Nothing>Showing the oldest {whole(items.length)}.</Nothing>
              )}
            </>
          )
        }
      </Loaded>
    </ThingScreen>
  );
}
