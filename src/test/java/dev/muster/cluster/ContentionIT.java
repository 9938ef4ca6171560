package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.cluster.Nemesis.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs twenty contenders (fifty with {@code -Psoak}) for five locks, three elections and two
 * semaphores, while three server processes are killed, paused and restarted. Checks that tokens are
 * unique, fenced writes apply only while their token is valid, queues are fair, and crashed holders
 * are evicted. Other clients check that no acknowledged renewal is lost.
 *
 * <p>Each fault is injected once, in an order set by {@code -Dmuster.seed}. With {@code -Psoak},
 * random faults follow for {@code -Dmuster.soak.minutes} (10).
 */
@Tag("extended")
class ContentionIT {
  private static final int CONTENDERS = Soak.times(20, 50);
  private static final int GRANTS_BEFORE_FAULTS = Soak.times(10, 100);
  private static final int GRANTS_ON_BROKEN_SERVER = 300;
  private static final int RENEWALS_CHECKED = 20;

  /** Allows for a machine that is busy with other tests. */
  private static final Duration GRANTS_WITHIN = Duration.ofMinutes(2);

  private static final int VIOLATIONS_SHOWN = 20;

  private static final List<Fault> FAULTS =
      List.of(Fault.KILL_LEADER, Fault.KILL_FOLLOWER, Fault.PAUSE_LEADER, Fault.STOP_LEADER);

  private final long seed = Soak.SEED;
  private final Path logs = Path.of("target", "cluster-logs", "ContentionIT-" + seed);

  @TempDir Path data;

  @Test
  void guaranteesHoldUnderEachFault() throws Exception {
    List<Fault> faults = Soak.shuffled(FAULTS);
    run(nemesis -> {
      for (Fault fault : faults) {
        nemesis.inject(fault);
      }
    });
  }

  @Test
  @Tag("soak")
  void guaranteesHoldUnderRandomFaults() throws Exception {
    Random random = new Random(seed);
    long end =
        System.nanoTime() + Duration.ofMinutes(Long.getLong("muster.soak.minutes", 10)).toNanos();
    List<Fault> faults = new ArrayList<>(FAULTS);
    faults.add(Fault.KILL_ALL);
    run(nemesis -> {
      while (System.nanoTime() < end) {
        nemesis.inject(faults.get(random.nextInt(faults.size())));
      }
    });
  }

  /** Shows that the checker can fail, by running a deliberately broken server. */
  @Test
  @Tag("release")
  void detectsAServerThatIgnoresFences() throws Exception {
    Path control = ControlBuild.with("dev.muster.coordination.sync.FencedStore", data);
    try (MusterCluster cluster = new MusterCluster(1, data, logs)) {
      cluster.nodes().forEach(node -> node.build(control));
      cluster.start();
      try (Contention contention = new Contention(cluster.uris())) {
        contention.start(CONTENDERS, seed);
        contention.awaitProgress(GRANTS_ON_BROKEN_SERVER, GRANTS_WITHIN);
        contention.finish();
        List<String> violations = contention.violations();
        assertTrue(
            violations.stream().anyMatch(each -> each.contains("landed at revision")),
            () -> "no write with a stale token was found, only " + violations);
      }
    }
  }

  @Test
  @Tag("release")
  void detectsAServerThatAcknowledgesRenewalsBeforeRecordingThem() throws Exception {
    Path control = ControlBuild.with("dev.muster.store.leader.HeartbeatRelay", data);
    try (MusterCluster cluster = new MusterCluster(1, data, logs)) {
      cluster.nodes().forEach(node -> node.build(control));
      cluster.start();
      try (LateRenewals renewals = new LateRenewals(cluster.uris(), seed)) {
        Await.until(
            GRANTS_WITHIN,
            () -> "the checker finds a lost renewal",
            () -> !renewals.checker.violations().isEmpty());
      }
    }
  }

  private interface FaultSchedule {
    void injectWith(Nemesis nemesis) throws Exception;
  }

  private void run(FaultSchedule schedule) throws Exception {
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.data.snapshot-log-bytes", "400000"));
      cluster.start();
      try (Contention contention = new Contention(cluster.uris());
          LateRenewals renewals = new LateRenewals(cluster.uris(), seed)) {
        contention.start(CONTENDERS, seed);
        contention.awaitProgress(GRANTS_BEFORE_FAULTS, GRANTS_WITHIN);
        Nemesis nemesis = new Nemesis(cluster, contention, seed);
        List<String> violations = new ArrayList<>();
        Throwable failure = null;
        try {
          schedule.injectWith(nemesis);
          contention.finish();
          violations.addAll(contention.violations());
          Await.until(
              GRANTS_WITHIN,
              () -> "enough renewed leases have expired",
              () -> renewals.checker.checkedLeaseCount() >= RENEWALS_CHECKED);
          renewals.stop();
          violations.addAll(renewals.checker.violations());
          Set<String> digests = cluster.digests();
          if (digests.size() != 1) {
            violations.add("the replicas differ: " + digests);
          }
        } catch (Exception | AssertionError e) {
          failure = e;
        } finally {
          contention.history.writeTo(logs.resolve("history.txt"));
          Files.write(logs.resolve("faults.txt"), nemesis.notes());
          Files.write(logs.resolve("violations.txt"), violations);
        }
        report(nemesis, violations, failure);
      }
    }
  }

  private void report(Nemesis nemesis, List<String> violations, Throwable failure) {
    if (!violations.isEmpty() || failure != null) {
      String shown = violations.stream().limit(VIOLATIONS_SHOWN).collect(Collectors.joining("\n"));
      fail(
          "seed %d, faults %s, history and logs of the nodes in %s, %d violations:%n%s"
              .formatted(seed, nemesis.notes(), logs.toAbsolutePath(), violations.size(), shown),
          failure);
    }
  }
}
