package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.PercentEncoding;
import io.vertx.ext.web.RoutingContext;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A request's query parameters. Unknown ones are rejected, so that a typo such as {@code limt=10}
 * does not silently change the response.
 */
public final class Query {
  public static final String CONSISTENCY = "consistency";
  public static final String LIMIT = "limit";
  public static final String CURSOR = "cursor";
  public static final String FROM = "from";

  private static final Query EMPTY = new Query(Map.of());

  private final Map<String, String> values;

  private Query(Map<String, String> values) {
    this.values = values;
  }

  /**
   * Parses the query string.
   *
   * @param known the parameters that the resource supports
   */
  public static Query of(RoutingContext context, Set<String> known) {
    return parse(context.request().query(), known);
  }

  /** Like {@link #of}, for a raw query string. */
  public static Query parse(@Nullable String raw, Set<String> known) {
    if (raw == null || raw.isEmpty()) {
      return EMPTY;
    }
    Map<String, String> values = new HashMap<>();
    for (String pair : raw.split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = decode(equals < 0 ? pair : pair.substring(0, equals));
      if (!known.contains(name)) {
        throw new MusterException(
                ErrorCode.UNKNOWN_PARAMETER,
                known.isEmpty()
                    ? "This resource accepts no query parameters."
                    : "Unknown query parameter. Supported parameters: "
                        + String.join(", ", new TreeSet<>(known))
                        + ".")
            .with("parameter", printable(name));
      }
      if (values.put(name, equals < 0 ? "" : decode(pair.substring(equals + 1))) != null) {
        throw new MusterException(
                ErrorCode.REPEATED_PARAMETER,
                "The parameter '" + name + "' was sent more than once.")
            .with("parameter", name);
      }
    }
    return new Query(values);
  }

  /** Reads one parameter before validation, ignoring unknown and repeated parameters. */
  public static String peek(@Nullable String raw, String name, String defaultValue) {
    if (raw == null || raw.isEmpty()) {
      return defaultValue;
    }
    for (String pair : raw.split("&", -1)) {
      int equals = pair.indexOf('=');
      if (decode(equals < 0 ? pair : pair.substring(0, equals)).equals(name)) {
        return equals < 0 ? "" : decode(pair.substring(equals + 1));
      }
    }
    return defaultValue;
  }

  /** Returns the raw query for {@link #peek}, or null if it is empty or malformed. */
  public static @Nullable String nullIfMalformed(@Nullable String raw) {
    try {
      return raw == null || decode(raw).isEmpty() ? null : raw;
    } catch (MusterException malformed) {
      return null;
    }
  }

  public @Nullable String text(String name) {
    return values.get(name);
  }

  public Map<String, String> all() {
    return Collections.unmodifiableMap(values);
  }

  public String text(String name, String defaultValue) {
    return values.getOrDefault(name, defaultValue);
  }

  /** Parses a boolean: {@code ?force}, {@code ?force=true} or {@code ?force=false}. */
  public boolean flag(String name) {
    String value = values.get(name);
    if (value == null || value.equals("false")) {
      return false;
    }
    if (value.isEmpty() || value.equals("true")) {
      return true;
    }
    throw MusterException.invalidParameter(name, "must be true or false");
  }

  /** Parses an integer within inclusive bounds. */
  public long number(String name, long defaultValue, long min, long max) {
    String value = values.get(name);
    if (value == null) {
      return defaultValue;
    }
    boolean isNegative = min < 0 && value.startsWith("-");
    long magnitude = Numbers.parseNonNegative(isNegative ? value.substring(1) : value);
    long number = isNegative ? -magnitude : magnitude;
    if (magnitude < 0 || number < min || number > max) {
      throw MusterException.invalidParameter(name, "must be an integer from " + min + " to " + max);
    }
    return number;
  }

  /** Parses a required timestamp into epoch milliseconds. */
  public long epochMillis(String name) {
    try {
      return OffsetDateTime.parse(text(name, "")).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException malformed) {
      throw MusterException.invalidParameter(
          name, "must be a timestamp with an offset, for example 2027-01-31T06:00:00Z");
    }
  }

  private static String decode(String raw) {
    if (raw.chars().anyMatch(c -> c >= 0x80)) {
      throw PercentEncoding.malformed("query string");
    }
    return PercentEncoding.decode(raw, "query string");
  }

  private static String printable(String name) {
    String shown = name.length() > 60 ? name.substring(0, 60) + "..." : name;
    return shown.replaceAll("\\p{Cntrl}", "?");
  }
}
