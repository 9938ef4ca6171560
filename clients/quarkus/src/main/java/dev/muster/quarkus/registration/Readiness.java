package dev.muster.quarkus.registration;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ManagedContext;
import io.smallrye.health.SmallRyeHealth;
import io.smallrye.health.SmallRyeHealthReporter;
import io.smallrye.health.api.HealthType;
import io.smallrye.health.registry.HealthRegistries;
import jakarta.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/** Runs the application's readiness checks. Loaded only if SmallRye Health is present. */
final class Readiness {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String RESTART_CHECK = "Muster restart";

  private Readiness() {}

  /**
   * Adds a check that fails during a restart. A bean would show in applications that have not opted
   * in.
   */
  static void addRestartCheck(BooleanSupplier isRestarting) {
    HealthCheck check =
        () -> HealthCheckResponse.named(RESTART_CHECK).status(!isRestarting.getAsBoolean()).build();
    HealthRegistries.getRegistry(HealthType.READINESS).register(RESTART_CHECK, check);
  }

  /** Returns why the application is not ready, or empty if it is. A restart is no such reason. */
  static Optional<String> failure() {
    ManagedContext request = Arc.container().requestContext();
    request.activate(); // Checks may use request-scoped beans, as they can under /q/health.
    try {
      SmallRyeHealth health =
          Arc.container()
              .select(SmallRyeHealthReporter.class)
              .get()
              .getReadinessAsync()
              .await()
              .atMost(TIMEOUT);
      return Optional.of(health)
          .filter(SmallRyeHealth::isDown)
          .map(Readiness::failedChecks)
          .filter(failed -> !failed.equals(RESTART_CHECK))
          .map(failed -> "Not ready: " + failed);
    } catch (RuntimeException e) {
      return Optional.of("Readiness checks did not complete: " + e.getClass().getSimpleName());
    } finally {
      request.terminate();
    }
  }

  private static String failedChecks(SmallRyeHealth health) {
    return health.getPayload().getJsonArray("checks").getValuesAs(JsonObject.class).stream()
        .filter(check -> check.getString("status").equals("DOWN"))
        .map(check -> check.getString("name"))
        .collect(Collectors.joining(", "));
  }
}
