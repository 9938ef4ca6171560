package dev.muster.boot.observe;

import dev.muster.discovery.health.runner.CheckListener;
import dev.muster.discovery.health.runner.CheckRunner;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Exports the metrics of the active health checks that this node runs. */
@Singleton
public class CheckMetrics implements CheckListener {
  private record Key(String type, String outcome) {}

  private final MeterRegistry registry;
  private final Map<Key, Timer> probes = new ConcurrentHashMap<>();
  private final Counter disputed;

  CheckMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.disputed =
        Counter.builder("muster.checks.disputed")
            .description("Health check results discarded because another node disagreed")
            .register(registry);
    // An alert sees the first increase only of a series that existed before.
    List.of("http", "tcp", "grpc").forEach(type -> timer(type, NOT_ASKED));
  }

  public static void registerGauges(MeterRegistry registry, CheckRunner runner) {
    Gauge.builder("muster.checks.owned", runner, CheckRunner::owned)
        .description("Active health checks run by this node")
        .register(registry);
    Gauge.builder("muster.checks.under.way", runner, CheckRunner::inFlight)
        .description("Probes in flight on this node")
        .register(registry);
  }

  @Override
  public void probed(String type, String outcome, long nanos) {
    timer(type, outcome).record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(String type, String outcome) {
    return probes.computeIfAbsent(
        new Key(type, outcome),
        key ->
            Timer.builder("muster.checks.probes")
                .description("Probes run by this node, by check type and result")
                .tag("type", key.type)
                .tag("outcome", key.outcome)
                .register(registry));
  }

  @Override
  public void disputed() {
    disputed.increment();
  }
}
