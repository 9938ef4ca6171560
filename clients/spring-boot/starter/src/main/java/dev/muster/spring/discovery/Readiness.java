package dev.muster.spring.discovery;

import java.util.Map;
import java.util.Objects;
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

  /** The source of the event with which a ready application refuses traffic before a restart. */
  static final Object RESTART = new Object();

  /** The indicator that repeats the readiness state in Actuator's health. */
  private static final String STATE_INDICATOR = "readinessState";

  private static final long TIMEOUT_SECONDS = 10;

  private final ApplicationAvailability availability;
  private final ActuatorHealth health;
  private CompletableFuture<ActuatorHealth.Result> check = CompletableFuture.completedFuture(null);

  public Readiness(ApplicationAvailability availability, ActuatorHealth health) {
    this.availability = availability;
    this.health = health;
  }

  /** Returns why the application is not ready, or empty if it is. A restart is no such reason. */
  Optional<String> problem(Executor executor) throws InterruptedException {
    boolean isRestarting = isRefusingForRestart();
    return isRefusingByItself()
        ? Optional.of("The application refuses traffic")
        : healthProblem(executor, isRestarting);
  }

  boolean isRefusingByItself() {
    var last = availability.getLastChangeEvent(ReadinessState.class);
    return last == null
        || (last.getState() != ReadinessState.ACCEPTING_TRAFFIC
            && !RESTART.equals(last.getSource()));
  }

  boolean isRefusingForRestart() {
    var last = availability.getLastChangeEvent(ReadinessState.class);
    return last != null && RESTART.equals(last.getSource());
  }

  /**
   * Returns why Actuator's health is bad, or empty if it is not.
   *
   * @param ignoresState whether to disregard the readiness state, which is also done if a restart
   *     begins during the check
   */
  Optional<String> healthProblem(Executor executor, boolean ignoresState)
      throws InterruptedException {
    if (check.isDone()) { // A check that hangs is awaited again instead of repeated.
      check = CompletableFuture.supplyAsync(health::check, executor);
    }
    try {
      ActuatorHealth.Result result = check.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      String failing = failingIndicators(result);
      boolean isExcused =
          failing.equals(STATE_INDICATOR) && (ignoresState || isRefusingForRestart());
      if (isExcused || !UNHEALTHY.contains(result.status())) {
        return Optional.empty();
      }
      return Optional.of(
          "Actuator's health is " + result.status() + (failing.isEmpty() ? "" : ": " + failing));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.of(
          "The health indicators did not complete: "
              + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName());
    }
  }

  /** Names the failing indicators. Their details may contain secrets. */
  private static String failingIndicators(ActuatorHealth.Result result) {
    return result.indicators().entrySet().stream()
        .filter(indicator -> UNHEALTHY.contains(indicator.getValue()))
        .map(Map.Entry::getKey)
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
