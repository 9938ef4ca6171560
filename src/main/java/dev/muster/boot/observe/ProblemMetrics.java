package dev.muster.boot.observe;

import dev.muster.concurrent.Scheduler;
import dev.muster.service.problem.Finding;
import dev.muster.service.problem.ProblemKind;
import dev.muster.service.problem.ProblemService;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Counts the problems by kind. The metrics are public, so they name no subject except a member. A
 * timer computes them, so that a scrape causes no work and waits for no other member.
 */
@Singleton
class ProblemMetrics {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final Scheduler timer = new Scheduler("muster-problem-metrics");
  private volatile Map<Tags, Integer> counts = Map.of();
  private volatile long countedNanos = System.nanoTime();

  void start(
      @Observes StartupEvent event, MeterRegistry registry, Provider<ProblemService> problems) {
    Gauge.builder("muster.problems.age", () -> (System.nanoTime() - countedNanos) / 1e9)
        .description("The time since this node last counted the problems, or started")
        .baseUnit("seconds")
        .register(registry);
    for (ProblemKind kind : ProblemKind.values()) {
      register(registry, tags(kind.at("", "", "")));
    }
    timer.repeat(INTERVAL, () -> count(registry, problems.get().find(true).join().all()));
  }

  private void count(MeterRegistry registry, List<Finding> all) {
    counts = all.stream().collect(Collectors.toMap(ProblemMetrics::tags, any -> 1, Integer::sum));
    countedNanos = System.nanoTime();
    counts.keySet().forEach(tags -> register(registry, tags));
  }

  void stop(@Observes ShutdownEvent event) {
    timer.shutdownNow();
  }

  private void register(MeterRegistry registry, Tags tags) {
    if (registry.find("muster.problems").tags(tags).gauge() == null) {
      Gauge.builder("muster.problems", () -> counts.getOrDefault(tags, 0))
          .description("The entries of GET /api/v1/problems")
          .tags(tags)
          .register(registry);
    }
  }

  private static Tags tags(Finding problem) {
    ProblemKind kind = problem.kind();
    return Tags.of("kind", ProblemKind.text(kind), "severity", ProblemKind.text(problem.severity()))
        .and("member", kind.scope == ProblemKind.Scope.MEMBER ? problem.subject() : "");
  }
}
