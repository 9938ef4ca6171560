import { lagOf, quorumOf, type ClusterStatus } from "../api/cluster";
import { rates, total, useMetrics, type Metrics } from "../api/metrics";
import { Stat } from "../ui/Stat";
import { formatCount, formatList, formatNumber } from "../ui/numbers";
import { Sparkline } from "../ui/Sparkline";

const revision = (metrics: Metrics) => total(metrics, "muster_revision");
const commands = (metrics: Metrics) => total(metrics, "muster_commands_seconds_count");
const seconds = (metrics: Metrics) => total(metrics, "muster_commands_seconds_sum");

/** Shows the leader, the replication lag and the serving node's load. */
export function OverviewStats({ status }: { status: ClusterStatus }) {
  const metrics = useMetrics().data ?? [];
  const writes = rates(metrics, revision);
  const counts = rates(metrics, commands);
  const latencies = rates(metrics, seconds).map((spent, index) => {
    const count = counts[index] ?? 0;
    return count === 0 ? 0 : (1000 * spent) / count;
  });
  const watches = metrics.map((each) => total(each, "muster_watchers_parked"));
  const quorum = quorumOf(status);
  // Without a leader, this node cannot tell whether other members are writing.
  const isLeaderless = status.leader === null;
  const isIdle = !isLeaderless && (writes.at(-1) ?? 0) === 0;
  return (
    <div className="muster-stats">
      <Stat
        name="Members"
        value={`${quorum.reachable} of ${quorum.members}`}
        note={`${quorum.needed} needed for quorum`}
      />
      <Stat
        name="Leader"
        value={status.leader ?? "none"}
        note={`term ${formatNumber(status.term)}`}
      />
      <Stat name="Replication lag" {...describeLag(status)} />
      <Plot
        name="Writes"
        values={writes}
        format={(value) => (isLeaderless ? "unknown" : `${rounded(value)} /s`)}
      />
      <Plot
        name="Commit latency"
        values={latencies}
        format={(value) => (value > 0 ? `${rounded(value)} ms` : isIdle ? "idle" : "unknown")}
      />
      <Plot name="Active watches" values={watches} format={formatNumber} />
    </div>
  );
}

function Plot({
  name,
  values,
  format,
}: {
  name: string;
  values: readonly number[];
  format: (value: number) => string;
}) {
  const now = values.at(-1);
  return (
    <Stat
      name={name}
      value={now === undefined ? "…" : format(now)}
      note={<Sparkline values={values} label={`${name} over the last few minutes`} />}
    />
  );
}

function describeLag(status: ClusterStatus): { value: string; note: string } {
  const lag = lagOf(status);
  if (lag === undefined) return { value: "…", note: "loading" };
  const { max, unknown } = lag;
  if (max === undefined) {
    return {
      value: "unknown",
      note: status.leader === null ? "no leader" : "leader not responding",
    };
  }
  const value = max === 0 ? "none" : formatNumber(max);
  if (unknown.length > 0) return { value, note: `no data from ${formatList(unknown)}` };
  return {
    value,
    note: max === 0 ? "all members in sync" : `${formatCount(max, "entry", "entries")} at most`,
  };
}

function rounded(value: number): string {
  return value < 10 ? String(Math.round(value * 10) / 10) : formatNumber(Math.round(value));
}
