import { Label } from "@patternfly/react-core";
import type { Schemas } from "../api/http";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { Column } from "../ui/VirtualTable";
import { groupDigits, type Counter } from "./counters";
import type { PrimitiveKind } from "./kinds";

export interface NamedRow {
  readonly name: string;
}

const COUNT_WIDTH = "minmax(5.5rem, 8rem)";

function column<T extends NamedRow>(
  name: string,
  cell: Column<T>["cell"],
  width = COUNT_WIDTH,
): Column<T> {
  return { name, cell, width };
}

function Waiting({ count }: { count: number }) {
  return count === 0 ? (
    <span className="muster-subtle">0</span>
  ) : (
    <Label isCompact color="orange">
      {formatNumber(count)}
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
      ...column<Schemas["SyncSummary"]>("Holders", ({ holders }) => formatNumber(holders)),
      wideOnly: true,
    },
    column<Schemas["SyncSummary"]>("Waiting", ({ waiters }) => <Waiting count={waiters} />),
  ],
  elections: [
    column<Schemas["SyncSummary"]>("State", ({ held }) => (
      <State yes={held} on="has a leader" off="no leader" />
    )),
    column<Schemas["SyncSummary"]>("Candidates", ({ waiters }) => formatNumber(waiters)),
  ],
  semaphores: [
    column<Schemas["SemaphoreSummary"]>("Free", ({ free, permits }) => (
      <>
        {formatNumber(free)} <span className="muster-subtle">of {formatNumber(permits)}</span>
      </>
    )),
    {
      ...column<Schemas["SemaphoreSummary"]>("Holders", ({ holders }) => formatNumber(holders)),
      wideOnly: true,
    },
    column<Schemas["SemaphoreSummary"]>("Waiting", ({ waiters }) => <Waiting count={waiters} />),
  ],
  counters: [
    column<Counter>("Value", ({ value }) => groupDigits(value), "minmax(6rem, 16rem)"),
    column<Counter>("Revision", ({ revision }) => formatNumber(revision)),
  ],
  queues: [
    column<Schemas["QueueSummary"]>("Items", ({ length }) => formatNumber(length)),
    column<Schemas["QueueSummary"]>("Held", ({ held }) => formatNumber(held)),
  ],
  groups: [column<Schemas["GroupSummary"]>("Members", ({ members }) => formatNumber(members))],
  barriers: [
    column<Schemas["BarrierStatus"]>(
      "Raised",
      ({ sinceMillis }) => sinceMillis !== undefined && <RelativeTime at={sinceMillis} />,
      "minmax(6rem, 12rem)",
    ),
  ],
  "double-barriers": [
    column<Schemas["DoubleBarrierSummary"]>("State", ({ open }) => (
      <State yes={open} on="open" off="waiting" />
    )),
    column<Schemas["DoubleBarrierSummary"]>("Members", ({ members, needed }) => (
      <>
        {formatNumber(members)} <span className="muster-subtle">of {formatNumber(needed)}</span>
      </>
    )),
  ],
};

/** Returns the columns of a kind's list, except for the name. */
export function columnsOf(kind: PrimitiveKind): readonly Column<NamedRow>[] {
  // The cast is safe because each kind's listing returns the row type of its columns.
  return COLUMNS[kind] as unknown as readonly Column<NamedRow>[];
}
