package dev.muster.spring.discovery;

import java.util.stream.Stream;

/** Reads Actuator's overall health, whose API differs between Spring Boot 3 and 4. */
@FunctionalInterface
public interface ActuatorHealth {
  /** Runs the health indicators, and returns a status code such as {@code UP}. */
  String status();

  /** Returns the first status that takes an instance out of traffic, or {@code UP}. */
  static String worst(Stream<String> statuses) {
    return statuses.filter(Readiness.UNHEALTHY::contains).findFirst().orElse("UP");
  }
}
