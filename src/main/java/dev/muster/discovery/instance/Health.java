package dev.muster.discovery.instance;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The health of an instance or of one of its components, ordered from best to worst. */
public enum Health {
  PASSING,
  /**
   * Degraded. The instance receives traffic unless the consumer asks for passing instances only.
   */
  WARNING,
  /** The instance receives no traffic. */
  CRITICAL;

  private final String text = name().toLowerCase(Locale.ROOT);

  /** Returns the name used in responses, queries and stored data, such as {@code passing}. */
  @JsonValue
  public String text() {
    return text;
  }

  public Health worse(Health other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** Returns the health with this name, or null if there is none. */
  public static @Nullable Health find(String text) {
    for (Health health : values()) {
      if (health.text.equals(text)) {
        return health;
      }
    }
    return null;
  }
}
