package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.PodNetwork.Partition;
import dev.muster.kubernetes.Manifests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster of simulated pods, each in its own network namespace. */
@Tag("release")
class StatefulSetIT {
  private static final int SOME_WRITES = 50;
  private static final Duration WRITES_WITHIN = Duration.ofSeconds(60);

  /**
   * By then the other members have closed their connections to a silent member and are
   * reconnecting.
   */
  private static final Duration DISCONNECTED_AFTER = Duration.ofSeconds(7);

  @TempDir Path folder;
  private Pods pods;

  @BeforeEach
  void create(TestInfo test) throws Exception {
    PodNetwork.assumePossible();
    Path logs =
        Path.of(
            "target",
            "cluster-logs",
            "StatefulSetIT",
            test.getTestMethod().orElseThrow().getName());
    pods = new Pods(Manifests.of("overlays/plain"), folder, logs);
  }

  @AfterEach
  void close() {
    if (pods != null) {
      pods.close();
    }
  }

  /** The three scenarios share one cluster and one history. */
  @Test
  void survivesStaleDnsPartitionsAndRescheduling() throws Exception {
    startWithStaleDns();
    Workload workload = new Workload(pods.uris(), Soak.SEED);
    workload.start();
    partitionLeader(workload);
    rescheduleEachPod(workload);
    workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
    assertNothingLost(workload);
  }

  private void rescheduleEachPod(Workload workload) throws Exception {
    for (MusterProcess pod : pods.all()) {
      workload.nextPhase();
      workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
      pods.replace(pod);
      pod.awaitReady();
    }
  }

  private void partitionLeader(Workload workload) throws Exception {
    MusterCluster cluster = new MusterCluster(pods.all());
    for (Partition partition : Partition.values()) {
      workload.nextPhase();
      workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
      MusterProcess leader = cluster.leader();
      pods.partition(leader, partition);
      assertFalse(
          servesLinearizableRead(leader.uri()),
          () -> leader.name() + " served a linearizable read in partition " + partition);
      assertFalse(
          acknowledges(leader.uri()),
          () -> leader.name() + " acknowledged a write in partition " + partition);
      Await.until(WRITES_WITHIN, () -> leader.name() + " is not ready", () -> !leader.isReady());
      workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
      pods.heal(leader);
      leader.awaitReady();
    }
  }

  private void startWithStaleDns() {
    pods.publishStaleAddresses();
    pods.all().forEach(pods::start);
    for (MusterProcess pod : pods.all()) {
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> pod.name() + " reports missing members:\n" + pod.output(),
          () -> pod.output().contains("waiting for all members, missing"));
      assertFalse(pod.isReady());
    }

    pods.publishAddresses();
    pods.awaitReady();
  }

  private static boolean acknowledges(URI node) throws IOException {
    try {
      return new MusterClient(DISCONNECTED_AFTER)
              .putJson(node, "/api/v1/namespaces/alone", Map.of())
              .status()
          < 300;
    } catch (HttpTimeoutException e) {
      return false;
    }
  }

  /** Gives up before the leader steps down, so that the next check also reaches a leader. */
  private static boolean servesLinearizableRead(URI node) throws IOException {
    try {
      return new MusterClient(Duration.ofSeconds(1))
              .get(node, "/api/v1/namespaces?consistency=linearizable")
              .status()
          != 503;
    } catch (HttpTimeoutException e) {
      return false;
    }
  }

  private void assertNothingLost(Workload workload) throws Exception {
    long last = workload.finish();
    assertEquals(List.of(), new WorkloadChecker(workload).violations(pods.uris(), last));
    assertEquals(1, new MusterCluster(pods.all()).digests().size());
  }
}
