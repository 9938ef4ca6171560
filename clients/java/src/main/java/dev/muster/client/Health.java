package dev.muster.client;

import org.jspecify.annotations.Nullable;

/** The health status of an instance. */
public enum Health {
  PASSING("passing", "pass"),

  /** The instance is healthy, but reports a problem. */
  WARNING("warning", "warn"),

  /** The instance gets no new traffic, unless {@link Standing#isKept()} is true. */
  CRITICAL("critical", "fail");

  private final String listValue;
  private final String heartbeatValue;

  Health(String listValue, String heartbeatValue) {
    this.listValue = listValue;
    this.heartbeatValue = heartbeatValue;
  }

  /** Returns the status as heartbeats send it. */
  String heartbeatValue() {
    return heartbeatValue;
  }

  /**
   * Parses the status in an instance list. Servers that omit it list only passing instances. An
   * unknown status counts as critical.
   */
  static Health of(@Nullable Object listValue) {
    if (listValue == null) {
      return PASSING;
    }
    for (Health health : values()) {
      if (health.listValue.equals(listValue)) {
        return health;
      }
    }
    return CRITICAL;
  }
}
