package dev.muster.cli.api;

import io.quarkus.runtime.configuration.DurationConverter;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A point in the history, as a user writes it. */
public final class Points {
  public static final String HELP =
      "A revision, a time such as 2027-01-31T14:00:00Z, or an age such as 30m.";

  private static final Pattern AGE = Pattern.compile("\\d{1,6}[smhd]");

  private Points() {}

  /** Turns an age into a time. The server reads the other forms. */
  public static @Nullable String resolve(@Nullable String text) {
    return text != null && AGE.matcher(text).matches()
        ? Instant.now().minus(DurationConverter.parseDuration(text)).toString()
        : text;
  }
}
