package dev.muster.boot.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CheckMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final CheckMetrics metrics = new CheckMetrics(registry);

  @Test
  void probesAreTimedByTypeAndOutcome() {
    metrics.probed("http", "passing", TimeUnit.MILLISECONDS.toNanos(3));
    metrics.probed("http", "passing", TimeUnit.MILLISECONDS.toNanos(4));
    metrics.probed("http", "critical", TimeUnit.MILLISECONDS.toNanos(5));
    metrics.disputed();
    var passing =
        registry.get("muster.checks.probes").tag("type", "http").tag("outcome", "passing").timer();
    assertEquals(2, passing.count());
    assertEquals(7, passing.totalTime(TimeUnit.MILLISECONDS), 1e-6);
    assertEquals(
        1, registry.get("muster.checks.probes").tag("outcome", "critical").timer().count());
    assertEquals(1, registry.get("muster.checks.disputed").counter().count());
  }
}
