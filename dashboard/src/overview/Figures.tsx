import { LAG_MAX, lagOf, quorumOf, type ClusterStatus } from "../api/cluster";
import { rates, total, useMetrics, type Metrics } from "../api/metrics";
import { Figure } from "../ui/Figure";
import { counted, listed, whole } from "../ui/numbers";
import { Sparkline } from "../ui/Sparkline";

const revision = (metrics: Metrics) => total(metrics, "muster_revision");
const commands = (metrics: Metrics) => total(metrics, "muster_commands_seconds_count");
const seconds = (metrics: Metrics) => total(metrics, "muster_commands_seconds_sum");

/** Shows the leader, the replication lag and the serving node's load. */
export function Figures({ status }: { status: ClusterStatus }) {
  const metrics = useMetrics().data ?? [];
  const writes = rates(metrics, revision);
  const counts = rates(metrics, commands);
  const latencies = rates(metrics, seconds).map((spent, index) => {
    const count = counts[index] ?? 0;
    return count === 0 ? 0 : (1000 * spent) / count;
  });
  const waiting = metrics.map((each) => total(each, "muster_watchers_parked"));
  const quorum = quorumOf(status);
  // Without a leader, this node cannot tell whether other members are writing.
  const cutOff = status.leader === null;
  const isIdle = !cutOff && (writes.at(-1) ?? 0) === 0;
  return (
    <div className="muster-figures">
      <Figure
        name="Members"
        value={`${quorum.reachable} of ${quorum.members}`}
        note={`${quorum.needed} needed for quorum`}
      />
      <Figure name="Leader" value={status.leader ?? "none"} note={`term ${whole(status.term)}`} />
      <Figure name="Replication lag" {...describeLag(status)} />
      <Plot
        name="Writes"
        values={writes}
        say={(value) => (cutOff ? "unknown" : `${rounded(value)} /s`)}
      />
      <Plot
        name="Commit latency"
        values={latencies}
        say={(value) => (value > 0 ? `${rounded(value)} ms` : isIdle ? "idle" : "unknown")}
      />
      <Plot name="Active watches" values={waiting} say={whole} />
    </div>
  );
}

function Plot({
  name,
  values,
  say,
}: {
  name: string;
  values: readonly number[];
  say: (value: number) => string;
}) {
  const now = values.at(-1);
  return (
    <Figure
      name={name}
      value={now === undefined ? "…" : say(now)}
      note={<Sparkline values={values} label={`${name} over the last few minutes`} />}
    />
  );
}

function describeLag(status: ClusterStatus): { value: string; note: string } {
  const lag = lagOf(status);
  if (lag === undefined) return { value: "…", note: "loading" };
  const { most, unknown } = lag;
  if (most === undefined) {
    return {
      value: "unknown",
      note: status.leader === null ? "no leader" : "leader not responding",
    };
  }
  const value = most <= LAG_MAX ? "none" : whole(most);
  if (unknown.length > 0) return { value, note: `no data from ${listed(unknown)}` };
  return {
    value,
    note: most === 0 ? "all members in sync" : `${counted(most, "entry", "entries")} at most`,
  };
}

function rounded(value: number): string {
  return value < 10 ? String(Math.round(value * 10) / 10) : whole(Math.round(value));
}
