package dev.muster.service.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.memory.Heap;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AnalysisPermitsTest {
  @Test
  void anAnalysisWithoutAPermitIsSkippedAndLeavesTheirNumberUnchanged() {
    assertEquals(Heap.PUBLISH_CHECKS, nestUntilSkipped());
    assertEquals(Heap.PUBLISH_CHECKS, nestUntilSkipped());
  }

  private static int nestUntilSkipped() {
    return AnalysisPermits.tryRun(Duration.ZERO, () -> 1 + nestUntilSkipped()).orElse(0);
  }
}
