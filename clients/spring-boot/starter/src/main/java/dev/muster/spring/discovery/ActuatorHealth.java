package dev.muster.spring.discovery;

import java.util.Map;
import java.util.stream.Stream;

/** Reads Actuator's overall health, whose API differs between Spring Boot 3 and 4. */
@FunctionalInterface
public interface ActuatorHealth {
  /** Runs the health indicators, and returns a status code such as {@code UP}. */
  String status();

  /** Runs the health indicators like {@link #status}, and also returns each one's status. */
  default Result check() {
    return new Result(status(), Map.of());
  }

  /** The overall status code, and that of each indicator by its name. */
  record Result(String status, Map<String, String> indicators) {}

  /** Returns the first status that takes an instance out of traffic, or {@code UP}. */
  static String worst(Stream<String> statuses) {
    return statuses.filter(Readiness.UNHEALTHY::contains).findFirst().orElse("UP");
  }
}
