import { useQuery } from "@tanstack/react-query";
import { getText } from "./http";

/** One scrape of a node's metrics. */
export interface Metrics {
  readonly atMillis: number;
  /** Values by series, as Prometheus prints it: `muster_sessions`, `x{kind="a"}`. */
  readonly values: ReadonlyMap<string, number>;
}

/** Parses the samples of the Prometheus text format. */
export function parseMetrics(text: string, atMillis: number): Metrics {
  const values = new Map<string, number>();
  for (const line of text.split("\n")) {
    const end = line.lastIndexOf(" ");
    if (end > 0 && !line.startsWith("#"))
      values.set(line.slice(0, end), Number(line.slice(end + 1)));
  }
  return { atMillis, values };
}

/** Sums the series of a metric that contain all the given labels. */
export function total(metrics: Metrics, name: string, ...labels: readonly string[]): number {
  let sum = 0;
  for (const [series, value] of metrics.values) {
    const isSameMetric = series === name || series.startsWith(`${name}{`);
    if (isSameMetric && labels.every((label) => series.includes(label))) sum += value;
  }
  return sum;
}

/** Returns a counter's per-second rate between consecutive scrapes. */
export function rates(history: readonly Metrics[], read: (metrics: Metrics) => number): number[] {
  return history.slice(1).map((now, index) => {
    const before = history[index];
    if (before === undefined) return 0;
    // A restart resets the counter to zero.
    const increase = Math.max(0, read(now) - read(before));
    return (increase * 1000) / Math.max(1, now.atMillis - before.atMillis);
  });
}

const POLL_MILLIS = 3_000;
const RETAINED_MAX = 100;
let history: readonly Metrics[] = [];

/** Polls the serving node's metrics and returns the last few minutes, oldest first. */
export function useMetrics() {
  return useQuery({
    queryKey: ["metrics"],
    queryFn: async ({ signal }) => {
      const text = await getText("q/metrics", signal);
      history = [...history, parseMetrics(text, Date.now())].slice(-RETAINED_MAX);
      return history;
    },
    refetchInterval: POLL_MILLIS,
    staleTime: 0,
  });
}
