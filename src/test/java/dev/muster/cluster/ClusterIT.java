package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.cluster.Nemesis.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into three server processes under load. Checks that no acknowledged write is lost
 * or applied twice, the replicas are byte-identical, watchers see every change once and in order,
 * reads are monotonic, and the history is linearizable.
 *
 * <p>Each fault is injected once, in an order set by {@code -Dmuster.seed}. With {@code -Psoak},
 * random faults, including the loss of the quorum, follow for {@code -Dmuster.soak.minutes} (10).
 */
@Tag("extended")
class ClusterIT {
  private static final int VIOLATIONS_SHOWN = 20;

  /** Each waits for write timeouts. {@link QuorumLossIT} covers an outage in every run. */
  private static final EnumSet<Fault> SOAK_ONLY =
      EnumSet.of(Fault.KILL_MAJORITY, Fault.PAUSE_MAJORITY);

  private final long seed = Soak.SEED;
  private final Path logs = Path.of("target", "cluster-logs", "ClusterIT-" + seed);

  @TempDir Path data;

  @Test
  void guaranteesHoldUnderEachFault() throws Exception {
    List<Fault> faults = Soak.shuffled(List.copyOf(EnumSet.complementOf(SOAK_ONLY)));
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
    List<Fault> faults = List.of(Fault.values());
    long end =
        System.nanoTime() + Duration.ofMinutes(Long.getLong("muster.soak.minutes", 10)).toNanos();
    run(nemesis -> {
      for (Fault fault : SOAK_ONLY) {
        nemesis.inject(fault);
      }
      while (System.nanoTime() < end) {
        nemesis.inject(faults.get(random.nextInt(faults.size())));
      }
    });
  }

  private interface FaultSchedule {
    void injectWith(Nemesis nemesis) throws IOException;
  }

  private void run(FaultSchedule schedule) throws Exception {
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      // A low threshold makes every node take many snapshots and restart from them.
      cluster.nodes().forEach(node -> node.set("muster.data.snapshot-log-bytes", "100000"));
      cluster.start();
      Workload workload = new Workload(cluster.uris(), seed);
      workload.start();
      Nemesis nemesis = new Nemesis(cluster, workload, seed);
      try {
        schedule.injectWith(nemesis);
        long last = workload.finish();
        List<String> violations =
            new ArrayList<>(new WorkloadChecker(workload).violations(cluster.uris(), last));
        Set<String> digests = cluster.digests();
        if (digests.size() != 1) {
          violations.add("the replicas differ: " + digests);
        }
        report(nemesis, violations, null);
      } catch (Exception | AssertionError e) {
        report(nemesis, List.of(), e);
      } finally {
        workload.history.writeTo(logs.resolve("history.txt"));
        Files.write(logs.resolve("faults.txt"), nemesis.notes());
      }
    }
  }

  private void report(Nemesis nemesis, List<String> violations, Throwable failure) {
    if (violations.isEmpty() && failure == null) {
      return;
    }
    String shown = violations.stream().limit(VIOLATIONS_SHOWN).collect(Collectors.joining("\n"));
    fail(
        "seed %d, faults %s, history and logs of the nodes in %s, %d violations:%n%s"
            .formatted(seed, nemesis.notes(), logs.toAbsolutePath(), violations.size(), shown),
        failure);
  }
}
