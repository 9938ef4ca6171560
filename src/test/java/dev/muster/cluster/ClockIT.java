package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.backup.BackupFiles;
import dev.muster.backup.ClusterRestore;
import dev.muster.cluster.Nemesis.Fault;
import dev.muster.release.ReleasedData;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real nodes with wrong wall clocks. */
class ClockIT {
  private static final Duration DAYS_40 = Duration.ofDays(40);
  private static final Duration WITHIN = Duration.ofSeconds(30);
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String TREE = "/api/v1/tree/";
  private static final Path LOGS = Path.of("target", "cluster-logs", "ClockIT");

  private final MusterClient client = new MusterClient(WITHIN);
  private final Map<MusterProcess, FakeClock> clocks = new HashMap<>();
  private int releases;

  @TempDir Path data;

  @Test
  @Tag("extended")
  void noMembersClockMovesTheClustersTime() throws Exception {
    try (MusterCluster cluster = cluster(3, "members")) {
      cluster.start();
      MusterProcess leader = cluster.leader();
      MusterProcess follower = cluster.nodes().get(leader == cluster.nodes().get(0) ? 1 : 0);
      createData(leader);
      for (MusterProcess ahead : List.of(follower, leader)) {
        MusterProcess behind = ahead == leader ? follower : leader;
        clocks.get(ahead).set(DAYS_40);
        clocks.get(behind).set(DAYS_40.negated());
        awaitClock(ahead, DAYS_40);
        awaitClock(behind, DAYS_40.negated());
        for (MusterProcess node : List.of(ahead, behind)) {
          assertTimersRun(node, Duration.ZERO);
          assertNothingEndedEarly(node);
        }
      }
      Await.until(
          WITHIN,
          () -> "the skew is reported",
          () -> Math.abs(skewSeconds(follower, leader) - DAYS_40.toSeconds()) < 5);
      assertEquals((double) -DAYS_40.toSeconds(), gauge(follower, "muster_clock_skew_seconds"), 5);
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }

  @Test
  @Tag("extended")
  void singleNodeRecoversFromAStartWithAWrongClock() throws Exception {
    try (MusterCluster cluster = cluster(1, "single")) {
      MusterProcess node = cluster.start().nodes().get(0);
      createData(node);
      for (Duration error : List.of(DAYS_40, Duration.ZERO)) {
        node.stop();
        clocks.get(node).set(error);
        node.start().awaitReady();
        assertTimersRun(node, error);
        assertNothingEndedEarly(node);
      }
    }
  }

  /**
   * In version 0.2, one write with a fast clock left the stored time ahead and stalled the timers.
   * Later versions cannot produce such data, so it was recorded: {@link #createHistory}, a write
   * with the clock 40 days ahead, and then, with the right clock, {@link #startLongTimers} and
   * {@link #startTimers} with the name "stuck".
   */
  @Test
  @Tag("extended")
  void recoversTheReleasesDirectoryAndBackupWhoseTimeIsAhead() throws Exception {
    try (MusterCluster cluster = cluster(1, "release");
        FileSystem zip =
            FileSystems.newFileSystem(ReleasedData.FIXTURES.resolve("95b6642d/clock-ahead.zip"))) {
      MusterProcess node = cluster.nodes().get(0);
      ReleasedData.copy(zip.getPath("data"), node.data());
      assertRecovers(node);

      node.emptyData();
      Path backup = Files.copy(zip.getPath("ahead.backup"), data.resolve("ahead.backup"));
      ClusterRestore.restore(BackupFiles.read(backup), node.data());
      assertRecovers(node);
    }
  }

  @Test
  @Tag("soak")
  void guaranteesHoldUnderWrongClocksAndFaults() throws Exception {
    Random random = new Random(Soak.SEED);
    try (MusterCluster cluster = cluster(3, "soak")) {
      cluster.start();
      createData(cluster.leader());
      Workload workload = new Workload(cluster.uris(), Soak.SEED);
      workload.start();
      Nemesis nemesis = new Nemesis(cluster, workload, Soak.SEED);
      List<Fault> faults = Soak.shuffled(List.of(Fault.values()));
      for (int i = 0; i < faults.size(); i++) {
        MusterProcess node = i % 2 == 0 ? cluster.leader() : cluster.nodes().get(random.nextInt(3));
        Duration error = DAYS_40.multipliedBy(i % 4 < 2 ? 1 : -1);
        clocks.get(node).set(error);
        awaitClock(node, error);
        nemesis.inject(faults.get(i));
        assertTimersRun(node, Duration.ZERO);
        assertNothingEndedEarly(node);
        clocks.get(node).set(Duration.ZERO);
        awaitClock(node, Duration.ZERO);
      }
      long lastRevision = workload.finish();
      assertEquals(
          List.of(), new WorkloadChecker(workload).violations(cluster.uris(), lastRevision));
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }

  /** Starts the node at the date of the recording, so that the stored time is always ahead. */
  private void assertRecovers(MusterProcess node) throws IOException {
    Duration dateError = Duration.between(Instant.now(), Instant.parse("2024-12-28T12:48:38Z"));
    clocks.get(node).set(dateError);
    releases = 5;
    node.start().awaitReady();
    awaitTimers(node, "stuck");
    assertTimersRun(node, dateError);
    assertNothingEndedEarly(node);
    node.stop();
  }

  private MusterCluster cluster(int size, String name) throws IOException {
    MusterCluster cluster = new MusterCluster(size, data, LOGS.resolve(name));
    for (MusterProcess node : cluster.nodes()) {
      clocks.put(node, new FakeClock(node));
    }
    return cluster;
  }

  private void createData(MusterProcess node) throws IOException {
    createHistory(node);
    startLongTimers(node);
  }

  /** Creates five releases that are retained for a week. */
  private void createHistory(MusterProcess node) throws IOException {
    client.putJson(node.uri(), SHOP, Map.of("history", Map.of("days", 7))).expect(201);
    while (releases < 5) {
      publish(node);
    }
  }

  private void startLongTimers(MusterProcess node) throws IOException {
    client.put(node.uri(), TREE + "long?ttlSeconds=86400", "").expect(201);
    startRollout(node, "long", "1d");
  }

  private void publish(MusterProcess node) throws IOException {
    client.put(node.uri(), SHOP + "/configs/a.txt", "v" + ++releases).expect(200, 201);
  }

  /** Publishes first, because a write prunes the item's history. */
  private void assertNothingEndedEarly(MusterProcess node) throws IOException {
    publish(node);
    publish(node);
    assertEquals(
        releases,
        client.get(node.uri(), SHOP + "/history/a.txt").expect(200).json().path("releases").size());
    client.get(node.uri(), TREE + "long").expect(200);
    assertEquals(10, percent(node, "long"));
  }

  /** Checks that the timers end, and that the cluster's date is off by the expected error. */
  private void assertTimersRun(MusterProcess node, Duration dateError) throws IOException {
    String name = "timer" + releases;
    long createdMillis = startTimers(node, name);
    long offMillis = createdMillis - System.currentTimeMillis() - dateError.toMillis();
    assertTrue(Math.abs(offMillis) < WITHIN.toMillis(), "the date is off by " + offMillis + " ms");
    awaitTimers(node, name);
  }

  /** Starts a lock delay, a rollout step and a TTL of one second. Returns the TTL node's date. */
  private long startTimers(MusterProcess node, String name) throws IOException {
    String holder = openSession(node);
    assertTrue(acquire(node, name, holder));
    client.put(node.uri(), "/v1/session/destroy/" + holder, "").expect(200);
    startRollout(node, name, "1s");
    return client
        .put(node.uri(), TREE + name + "?ttlSeconds=1", "")
        .expect(201)
        .json()
        .findValue("createdMillis")
        .asLong();
  }

  private void awaitTimers(MusterProcess node, String name) throws IOException {
    String successor = openSession(node);
    Await.until(
        WITHIN,
        () -> "the TTL of " + name + " ends",
        () -> client.get(node.uri(), TREE + name).status() == 404);
    Await.until(
        WITHIN, () -> "the lock delay of " + name + " ends", () -> acquire(node, name, successor));
    Await.until(WITHIN, () -> name + " takes its step", () -> percent(node, name) == 50);
  }

  private String openSession(MusterProcess node) throws IOException {
    return client
        .put(node.uri(), "/v1/session/create", "{\"LockDelay\":\"1s\"}")
        .expect(200)
        .json()
        .path("ID")
        .asText();
  }

  private boolean acquire(MusterProcess node, String key, String session) throws IOException {
    return client.put(node.uri(), "/v1/kv/" + key + "?acquire=" + session, "").json().asBoolean();
  }

  private void startRollout(MusterProcess node, String item, String wait) throws IOException {
    client.put(node.uri(), SHOP + "/configs/" + item, "old").expect(201);
    client
        .put(node.uri(), SHOP + "/rollouts/" + item + "?steps=10:" + wait + ",50", "new")
        .expect(200, 201);
  }

  private int percent(MusterProcess node, String item) throws IOException {
    return client
        .get(node.uri(), SHOP + "/rollouts/" + item)
        .expect(200)
        .json()
        .findValue("percent")
        .asInt();
  }

  /** Waits until the node's own clock, which dates its error responses to Spring, has an error. */
  private void awaitClock(MusterProcess node, Duration error) {
    Await.until(
        WITHIN,
        () -> node.name() + "'s clock is off by " + error,
        () -> {
          String time =
              client.get(node.uri(), "/spring/a/b/missing").json().path("timestamp").asText();
          return Duration.between(Instant.now().plus(error), Instant.parse(time)).abs().toHours()
              == 0;
        });
  }

  private long skewSeconds(MusterProcess asked, MusterProcess member) throws IOException {
    return client
        .get(asked.uri(), "/api/v1/cluster/nodes")
        .json()
        .path("nodes")
        .valueStream()
        .filter(node -> node.path("name").asText().equals(member.name()))
        .mapToLong(node -> node.path("clockSkewMillis").asLong() / 1_000)
        .sum();
  }

  private double gauge(MusterProcess node, String name) throws IOException {
    return client
        .get(node.uri(), "/q/metrics")
        .expect(200)
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }
}
