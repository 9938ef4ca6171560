package dev.muster.compat.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.instance.Health;
import dev.muster.error.MusterException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads request fields as Go does, where null, absent and empty are the same. */
public final class GoFields {
  private GoFields() {}

  public static boolean isSet(@Nullable String value) {
    return value != null && !value.isEmpty();
  }

  public static String or(@Nullable String value, String defaultValue) {
    return value == null || value.isEmpty() ? defaultValue : value;
  }

  public static String required(String field, @Nullable String value) {
    if (value == null || value.isEmpty()) {
      throw MusterException.invalidField(field, "is required");
    }
    return value;
  }

  public static <T> List<T> list(@Nullable List<T> values) {
    return values == null ? List.of() : values.stream().filter(Objects::nonNull).toList();
  }

  public static SortedMap<String, String> map(@Nullable Map<String, String> values) {
    SortedMap<String, String> sorted = new TreeMap<>();
    if (values != null) {
      values.forEach((name, value) -> sorted.put(name, or(value, "")));
    }
    return sorted;
  }

  /** Parses a duration, given with a unit or in nanoseconds. Returns 0 if it is absent. */
  public static long millis(String field, @Nullable JsonNode value) {
    return value == null
        ? 0
        : GoDuration.parse(
                field, value.isNumber() ? value.asLong() + "ns" : or(value.asText(""), "0"))
            .toMillis();
  }

  public static Health status(String value) {
    Health health = Health.find(value);
    if (health == null) {
      throw MusterException.invalidField("Status", "must be passing, warning or critical");
    }
    return health;
  }

  public static boolean parseBoolean(String parameter, String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> true;
      case "0", "f", "false" -> false;
      default -> throw MusterException.invalidParameter(parameter, "must be true or false");
    };
  }
}
