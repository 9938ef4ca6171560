import { expect, test } from "vitest";
import { parseMetrics, rates, total } from "./metrics";

const at = (millis: number, count: number) =>
  parseMetrics(
    `# TYPE muster_commands_seconds summary
muster_commands_seconds_count{kind="Transact",outcome="done"} ${count}
muster_commands_seconds_count{kind="OpenSession",outcome="done"} 2.0
muster_commands_seconds_count_other 1000
`,
    millis,
  );

test("sums the series of a metric that match the labels", () => {
  expect(total(at(0, 5), "muster_commands_seconds_count")).toBe(7);
  expect(total(at(0, 5), "muster_commands_seconds_count", 'kind="Transact"')).toBe(5);
});

test("computes per-second rates, with 0 across a restart", () => {
  const count = (metrics: ReturnType<typeof at>) => total(metrics, "muster_commands_seconds_count");
  expect(rates([at(0, 0), at(2_000, 100), at(4_000, 0), at(5_000, 3)], count)).toEqual([50, 0, 3]);
});
