package dev.muster.spring.discovery;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;

/** Decides whether the application should get traffic. Not thread-safe. */
public final class Readiness {
  static final Set<String> UNHEALTHY = Set.of("DOWN", "OUT_OF_SERVICE");
  private static final long TIMEOUT_SECONDS = 10;

  private final ApplicationAvailability availability;
  private final ActuatorHealth health;
  private CompletableFuture<String> check = CompletableFuture.completedFuture("");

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
      check = CompletableFuture.supplyAsync(health::status, executor);
    }
    try {
      String status = check.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return UNHEALTHY.contains(status)
          ? Optional.of("Actuator's health is " + status)
          : Optional.empty();
    } catch (ExecutionException | TimeoutException e) {
      return Optional.of("The health indicators did not complete: " + e);
    }
  }
}
