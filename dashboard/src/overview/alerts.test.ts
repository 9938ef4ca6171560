import { expect, test } from "vitest";
import { lagOf, type ClusterStatus, type NodeStatus } from "../api/cluster";
import { clusterAlerts, configAlerts, headline, serviceAlerts } from "./alerts";

function cluster(unreachable: readonly string[] = [], changes: Partial<ClusterStatus> = {}) {
  return {
    node: "n1",
    version: "1.0.0",
    startedMillis: 0,
    ready: true,
    leader: "n1",
    term: 2,
    revision: 10,
    commitPosition: 5_000,
    appliedPosition: 5_000,
    logBytes: 1,
    snapshotBytes: 0,
    nodes: 3,
    sessions: 0,
    dataBytes: 10,
    dataBudgetBytes: 100,
    dataCapacityBytes: 100,
    quorum: 3,
    failuresTolerated: Math.max(0, 2 - unreachable.length),
    members: ["n1", "n2", "n3", "n4", "n5"].map((name) => ({
      name,
      role: "voter" as const,
      leader: name === "n1",
      reachable: !unreachable.includes(name),
      lag: 0,
    })),
    ...changes,
  } satisfies ClusterStatus;
}

function node(name: string, changes: Partial<NodeStatus> = {}) {
  return {
    name,
    version: "1.0.0",
    startedMillis: 0,
    ready: true,
    appliedPosition: 5_000,
    lag: 0,
    logBytes: 1,
    snapshotBytes: 0,
    ...changes,
  } satisfies NodeStatus;
}

function service(name: string, passing: number, drained?: number) {
  const line = { namespace: "shop", name, instances: 3, passing, revision: 1 };
  return drained === undefined ? line : { ...line, drained };
}

const titles = (status: ClusterStatus) => clusterAlerts(status).map(({ title }) => title);

test("host maintenance is a notice, not an alert", () => {
  const hosts = [{ address: "10.0.0.1", reason: "new disk", since: "2026-01-01T00:00:00Z" }];
  expect(headline(clusterAlerts(cluster()), [])).toBe("no alerts");
  const alerts = serviceAlerts([], [], hosts);
  expect(alerts).toHaveLength(1);
  expect(headline(alerts, [])).toBe("no alerts, 1 notice");
});

test("the severity of unreachable members rises as fault tolerance falls", () => {
  const [one] = clusterAlerts(cluster(["n3"]));
  expect(one).toMatchObject({ severity: "warning", title: "n3 is unreachable" });
  expect(one?.advice).toContain("tolerate 1 more failure");
  const [two] = clusterAlerts(cluster(["n3", "n4"]));
  expect(two).toMatchObject({ severity: "danger", title: "n3 and n4 are unreachable" });
  expect(two?.advice).toContain("One more failure stops all writes");
  const lost = cluster(["n3", "n4", "n5"], { leader: null, ready: false });
  expect(titles(lost)).toEqual(["Quorum lost: writes are unavailable"]);
});

test("an election is an alert of its own", () => {
  expect(titles(cluster([], { leader: null, ready: false }))).toEqual([
    "No leader: writes are unavailable",
  ]);
});

test("reports lagging members, including the serving node", () => {
  // A follower serves the page, so it knows the others' lag only from their own reports.
  const members = ["n1", "n2", "n3"].map((name) => ({
    name,
    role: "voter" as const,
    leader: name === "n2",
    reachable: true,
  }));
  const all = { nodes: [node("n1"), node("n2"), node("n3", { lag: 2_000 })], silentNodes: [] };
  const status = cluster([], { leader: "n2", appliedPosition: 0, members, all });
  expect(titles(status)).toEqual(["n3 lags by 2,000 entries", "n1 (this node) is behind"]);
  expect(lagOf(status)).toEqual({ max: 2_000, unknown: [] });
});

test("an unreported lag is unknown", () => {
  expect(lagOf(cluster())).toBeUndefined();
  const alone: NodeStatus = node("n1");
  delete alone.lag;
  const all = { nodes: [alone], silentNodes: ["n2", "n3", "n4", "n5"] };
  expect(lagOf(cluster([], { all }))).toEqual({ unknown: ["n1", "n2", "n3", "n4", "n5"] });
  const some = { nodes: [node("n1"), node("n2")], silentNodes: ["n3", "n4", "n5"] };
  expect(lagOf(cluster([], { all: some }))).toEqual({ max: 0, unknown: ["n3", "n4", "n5"] });
  const before = { nodes: [node("n1"), node("n2", { lag: 9 })], silentNodes: [] };
  const members = ["n1", "n2"].map((name) => ({
    name,
    role: "voter" as const,
    leader: false,
    reachable: name === "n1",
  }));
  expect(lagOf(cluster([], { all: before, members }))).toEqual({ max: 0, unknown: ["n2"] });
});

test("warns before the data budget or a disk is full", () => {
  const GIB = 2 ** 30;
  expect(titles(cluster([], { dataBytes: 83 }))).toEqual(["83% of the data budget is used"]);
  const full = cluster([], { diskBytes: 100 * GIB, diskFreeBytes: 0.2 * GIB });
  expect(clusterAlerts(full)[0]).toMatchObject({
    severity: "danger",
    title: "Low disk space on n1: 205 MiB free",
  });
  const roomy = cluster([], { diskBytes: 100 * GIB, diskFreeBytes: 50 * GIB });
  expect(titles(roomy)).toEqual([]);
  const other = node("n3", { diskBytes: 100 * GIB, diskFreeBytes: 5 * GIB });
  const all = { nodes: [node("n1"), other], silentNodes: [] };
  expect(titles(cluster([], { all }))).toEqual(["Low disk space on n3: 5.0 GiB free"]);
});

test("a fully drained service is a notice", () => {
  const alerts = serviceAlerts([service("all", 0, 3), service("rest-fails", 0, 2)]);
  expect(alerts.map(({ title }) => title)).toEqual(["shop/all: all instances drained"]);
  expect(headline(alerts, [])).toBe("no alerts, 1 notice");
});

test("links the first missed change requests with their reasons, and counts the rest", () => {
  const missed = (number: number) => ({
    namespace: "store",
    request: {
      itemCount: 1,
      ...{ number, state: "open", version: 1, makers: [], approvals: [], items: ["a.yaml"] },
      ...{ author: "ann", message: "", revision: 3, missed: "it has 1 of 2 approvals" },
      ...{ created: "2026-01-01T00:00:00Z", modified: "2026-01-01T00:00:00Z" },
    },
  });
  const alerts = configAlerts([7, 8, 9, 10, 11].map(missed));
  expect(alerts[0]?.link?.to).toBe("/ns/store/changes/7");
  expect(alerts[0]?.advice).toContain("it has 1 of 2 approvals");
  expect(alerts.map(({ title }) => title).slice(3)).toEqual(["2 more overdue change requests"]);
});

test("links a failed Git source and gives the reason", () => {
  const source = { namespace: "shop", url: "git://127.0.0.1/a", ref: "main", failure: "no branch" };
  const [alert] = configAlerts([], [source]);
  expect(alert).toMatchObject({ severity: "warning", link: { to: "/ns/shop/source" } });
  expect(alert?.advice).toContain("no branch");
});
