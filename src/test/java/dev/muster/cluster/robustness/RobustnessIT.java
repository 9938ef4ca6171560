package dev.muster.cluster.robustness;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Nemesis;
import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.Pace;
import dev.muster.cluster.Soak;
import dev.muster.cluster.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into three server processes while all workloads run. Every workload must make
 * progress after each fault, no checker may find a violation, and the replicas must end up
 * identical. Then the workloads break their guarantees, to show that the checkers can fail.
 *
 * <p>Each fault is injected once, in an order set by {@code -Dmuster.seed}. With {@code -Psoak},
 * random faults, including the loss of the quorum, follow for {@code -Dmuster.soak.minutes} (10).
 */
class RobustnessIT {
  private static final int VIOLATIONS_SHOWN = 20;
  private static final int STEP_MINUTES_MAX = 5;

  /** Each waits for write timeouts. {@code QuorumLossIT} has an outage too. */
  private static final EnumSet<Fault> SOAK_ONLY =
      EnumSet.of(Fault.KILL_MAJORITY, Fault.PAUSE_MAJORITY);

  private final Path logs = Path.of("target", "cluster-logs", "RobustnessIT-" + Soak.SEED);
  private final List<CheckedWorkload> workloads = new ArrayList<>();

  @TempDir Path directory;

  private interface Step {
    void run(CheckedWorkload workload) throws Exception;
  }

  @Test
  @Tag("gate")
  void guaranteesHoldUnderEachFault() throws Exception {
    run(Soak.shuffled(List.copyOf(EnumSet.complementOf(SOAK_ONLY))).iterator());
  }

  @Test
  @Tag("soak")
  void guaranteesHoldUnderRandomFaults() throws Exception {
    Random random = new Random(Soak.SEED);
    List<Fault> faults = List.of(Fault.values());
    Duration duration = Duration.ofMinutes(Long.getLong("muster.soak.minutes", 10));
    long endNanos = System.nanoTime() + duration.toNanos();
    Stream<Fault> randomFaults =
        Stream.generate(() -> faults.get(random.nextInt(faults.size())))
            .takeWhile(_ -> System.nanoTime() - endNanos < 0);
    run(Stream.concat(SOAK_ONLY.stream(), randomFaults).iterator());
  }

  private void run(Iterator<Fault> schedule) throws Exception {
    try (MusterCluster cluster = new MusterCluster(3, directory.resolve("data"), logs)) {
      cluster.nodes().forEach(RobustnessIT::configure);
      cluster.start();
      Workload items = new Workload(cluster.uris(), Soak.SEED);
      Nemesis nemesis = new Nemesis(cluster, items, Soak.SEED);
      try {
        addWorkloads(cluster, items);
        forAll(CheckedWorkload::start);
        while (schedule.hasNext()) {
          Fault fault = schedule.next();
          forAll(workload -> workload.beforeFault(fault));
          nemesis.inject(fault);
          forAll(workload -> workload.afterFault(fault));
        }
        forAll(CheckedWorkload::finish);
        forAll(RobustnessIT::assertNoViolations);
        assertEquals(1, cluster.digests().size(), "the replicas differ");
        forAll(RobustnessIT::assertCheckerCanFail);
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "seed %d, faults %s, histories and logs in %s: %s"
                .formatted(Soak.SEED, nemesis.notes(), logs.toAbsolutePath(), failure),
            failure);
      } finally {
        workloads.forEach(CheckedWorkload::close);
        items.history().writeTo(logs.resolve("history.txt"));
        Files.write(logs.resolve("faults.txt"), nemesis.notes());
      }
    }
  }

  private static void configure(MusterProcess node) {
    // A low threshold makes every node take many snapshots and restart from them.
    node.set("muster.data.snapshot-log-bytes", "200000")
        .set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.zookeeper.max-session-timeout", CuratorWorkload.SESSION.toSeconds() + "s");
  }

  private void addWorkloads(MusterCluster cluster, Workload items) {
    Pace pace = items.pace();
    AuditWorkload audit = new AuditWorkload(new ClusterClient(cluster.uris(), pace));
    workloads.addAll(
        List.of(
            new ItemWorkload(cluster.uris(), items),
            new LockWorkload(cluster.uris(), pace, logs),
            new RenewalWorkload(cluster.uris()),
            new InstanceWorkload(cluster),
            new DeliveryWorkload(new ClusterClient(cluster.uris(), pace)),
            audit,
            new WebhookWorkload(new ClusterClient(cluster.uris(), pace)),
            new ReviewWorkload(new ClusterClient(cluster.uris(), pace), audit),
            new RolloutWorkload(new ClusterClient(cluster.uris(), pace), audit),
            new CommitWorkload(new ClusterClient(cluster.uris(), pace), directory),
            new CuratorWorkload(new ClusterClient(cluster.uris(), pace), cluster)));
  }

  private static void assertNoViolations(CheckedWorkload workload) throws Exception {
    List<String> violations = workload.violations().stream().limit(VIOLATIONS_SHOWN).toList();
    assertEquals(List.of(), violations, workload::toString);
    System.out.println(workload + ": no violations");
  }

  private static void assertCheckerCanFail(CheckedWorkload workload) throws Exception {
    if (workload.breakGuarantee()) {
      Await.until(workload + " finds the violation", () -> !workload.violations().isEmpty());
    }
  }

  /** Runs a step for all workloads at the same time, and reports every failure. */
  private void forAll(Step step) throws InterruptedException {
    List<Callable<Void>> steps = new ArrayList<>();
    for (CheckedWorkload workload : workloads) {
      steps.add(() -> {
        step.run(workload);
        return null;
      });
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<Void>> results = threads.invokeAll(steps, STEP_MINUTES_MAX, TimeUnit.MINUTES);
      assertAll(results.stream().map(result -> result::get));
    } finally {
      threads.shutdownNow();
    }
  }
}
