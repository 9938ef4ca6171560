package dev.muster.spring.discovery;

/** Reads Actuator's overall health, whose API differs between Spring Boot 3 and 4. */
@FunctionalInterface
public interface ActuatorHealth {
  /** Runs the health indicators, and returns a status code such as {@code UP}. */
  String status();
}
