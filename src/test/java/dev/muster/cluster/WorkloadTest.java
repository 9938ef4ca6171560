package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.cluster.FakeNodes.Bug;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows that the cluster tests can fail: their checkers must detect every bug of a fake cluster.
 */
@Tag("extended")
class WorkloadTest {
  private static final int WRITES = 240;

  @Test
  void acceptsCorrectCluster() throws Exception {
    assertEquals(List.of(), violations(Bug.NONE));
  }

  @ParameterizedTest
  @EnumSource(value = Bug.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void detectsBug(Bug bug) throws Exception {
    assertNotEquals(List.of(), violations(bug));
  }

  private static List<String> violations(Bug bug) throws Exception {
    try (FakeNodes nodes = new FakeNodes(bug)) {
      Workload workload = new Workload(nodes.uris(), 1);
      workload.start();
      for (int phase = 0; phase < 4; phase++) {
        workload.awaitProgress(WRITES / 4, Duration.ofSeconds(60));
        workload.nextPhase();
      }
      long last = workload.finish();
      return new WorkloadChecker(workload).violations(nodes.uris(), last);
    }
  }
}
