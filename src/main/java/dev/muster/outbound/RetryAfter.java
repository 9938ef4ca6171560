package dev.muster.outbound;

import java.math.BigInteger;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Reads the {@code Retry-After} header, which holds seconds or a date. */
public final class RetryAfter {
  public static final Duration MAX = Duration.ofHours(1);

  private RetryAfter() {}

  /** Returns the delay, at most {@link #MAX}, or 0 if the header is absent or malformed. */
  public static long millis(@Nullable String header, long nowMillis) {
    if (header == null) {
      return 0;
    }
    if (header.matches("[0-9]+")) {
      return new BigInteger(header).min(BigInteger.valueOf(MAX.toSeconds())).longValue() * 1_000;
    }
    try {
      var until = ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return Math.max(0, Math.min(until.toEpochMilli() - nowMillis, MAX.toMillis()));
    } catch (DateTimeParseException malformed) {
      return 0;
    }
  }
}
