import { Label } from "@patternfly/react-core";
import type { Schemas } from "../api/http";
import { whole } from "../ui/numbers";
import { When } from "../ui/time";
import type { Column } from "../ui/VirtualTable";
import { grouped, type Counter } from "./counters";
import type { Kind } from "./kinds";

export interface Named {
  readonly name: string;
}

const COUNT = "minmax(5.5rem, 8rem)";

function column<T extends Named>(name: string, cell: Column<T>["cell"], width = COUNT): Column<T> {
  return { name, cell, width };
}

function Waiting({ count }: { count: number }) {
  return count === 0 ? (
    <span className="muster-subtle">0</span>
  ) : (
    <Label isCompact color="orange">
      {whole(count)}
    </Label>
  );
}

function State({ yes, on, off }: { yes: boolean; on: string; off: string }) {
  return (
    <Label isCompact color={yes ? "blue" : "grey"}>
      {yes ? on : off}
    </Label>
  );
}

const COLUMNS = {
  locks: [
    column<Schemas["SyncSummary"]>("State", ({ held }) => (
      <State yes={held} on="held" off="free" />
    )),
    {
      ...column<Schemas["SyncSummary"]>("Holders", ({ holders }) => whole(holders)),
      wideOnly: true,
    },
    column<Schemas["SyncSummary"]>("Waiting", ({ waiters }) => <Waiting count={waiters} />),
  ],
  elections: [
    column<Schemas["SyncSummary"]>("State", ({ held }) => (
      <State yes={held} on="has a leader" off="no leader" />
    )),
    column<Schemas["SyncSummary"]>("Candidates", ({ waiters }) => whole(waiters)),
  ],
  semaphores: [
    column<Schemas["SemaphoreSummary"]>("Free", ({ free, permits }) => (
      <>
        {whole(free)} <span className="muster-subtle">of {whole(permits)}</span>
      </>
    )),
    {
      ...column<Schemas["SemaphoreSummary"]>("Holders", ({ holders }) => whole(holders)),
      wideOnly: true,
    },
    column<Schemas["SemaphoreSummary"]>("Waiting", ({ waiters }) => <Waiting count={waiters} />),
  ],
  counters: [
    column<Counter>("Value", ({ value }) => grouped(value), "minmax(6rem, 16rem)"),
    column<Counter>("Revision", ({ revision }) => whole(revision)),
  ],
  queues: [
    column<Schemas["QueueSummary"]>("Items", ({ length }) => whole(length)),
    column<Schemas["QueueSummary"]>("Held", ({ held }) => whole(held)),
  ],
  groups: [column<Schemas["GroupSummary"]>("Members", ({ members }) => whole(members))],
  barriers: [
    column<Schemas["BarrierStatus"]>(
      "Raised",
      ({ sinceMillis }) => sinceMillis !== undefined && <When at={sinceMillis} />,
      "minmax(6rem, 12rem)",
    ),
  ],
  "double-barriers": [
    column<Schemas["DoubleBarrierSummary"]>("State", ({ open }) => (
      <State yes={open} on="open" off="waiting" />
    )),
    column<Schemas["DoubleBarrierSummary"]>("Members", ({ members, needed }) => (
      <>
        {whole(members)} <span className="muster-subtle">of {whole(needed)}</span>
      </>
    )),
  ],
};

/** Returns the columns of a kind's list, except for the name. */
export function columnsOf(kind: Kind): readonly Column<Named>[] {
  // The cast is safe because each kind's listing returns the row type of its columns.
  return COLUMNS[kind] as unknown as readonly Column<Named>[];
}
