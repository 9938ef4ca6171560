package dev.muster.spring.discovery;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;

/** Decides whether the application should get traffic. Not thread-safe. */
public final class Readiness {
  static final Set<String> UNHEALTHY = Set.of("DOWN", "OUT_OF_SERVICE");
  private static final long TIMEOUT_SECONDS = 10;

  private final ApplicationAvailability availability;
  private final ActuatorHealth health;
  private CompletableFuture<ActuatorHealth.Result> check = CompletableFuture.completedFuture(null);

  public Readiness(ApplicationAvailability availability, ActuatorHealth health) {
    this.availability = availability;
    this.health = health;
  }

  /** Returns why the application is not ready, or empty if it is. */
  Optional<String> problem(Executor executor) throws InterruptedException {
    if (availability.getReadinessState() != ReadinessState.ACCEPTING_TRAFFIC) {
      return Optional.of("The application refuses traffic");
    }
    if (check.isDone()) { // A check that hangs is awaited again instead of repeated.
      check = CompletableFuture.supplyAsync(health::check, executor);
    }
    try {
      return Optional.of(check.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
          .filter(result -> UNHEALTHY.contains(result.status()))
          .map(Readiness::describe);
    } catch (ExecutionException | TimeoutException e) {
      return Optional.of("The health indicators did not complete: " + e);
    }
  }

  /** Names the failing indicators. Their details may contain secrets. */
  private static String describe(ActuatorHealth.Result result) {
    String failing =
        result.indicators().entrySet().stream()
            .filter(indicator -> UNHEALTHY.contains(indicator.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .collect(Collectors.joining(", "));
    return "Actuator's health is " + result.status() + (failing.isEmpty() ? "" : ": " + failing);
  }
}
