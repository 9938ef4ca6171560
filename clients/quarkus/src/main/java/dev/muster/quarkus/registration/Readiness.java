package dev.muster.quarkus.registration;

import io.quarkus.arc.Arc;
import io.quarkus.arc.ManagedContext;
import io.smallrye.health.SmallRyeHealth;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the application's readiness checks. Loaded only if SmallRye Health is present. */
final class Readiness {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private Readiness() {}

  /** Returns why the application is not ready, or empty if it is. */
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
      return health.isDown() ? Optional.of("Not ready: " + failedChecks(health)) : Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of("Readiness checks did not complete: " + e);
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
