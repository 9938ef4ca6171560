package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.error.MusterException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;

/**
 * A point in a namespace's history: just after a revision, or at a time.
 *
 * @param isTime whether the value is a time in milliseconds instead of a revision
 */
public record Point(long value, boolean isTime) {
  public static Point ofRevision(long revision) {
    return new Point(revision, false);
  }

  /**
   * Parses a revision, or a time with an offset.
   *
   * @throws MusterException naming the parameter if the text is neither
   */
  public static Point parse(String parameter, String text) {
    try {
      return text.matches("\\d{1,18}")
          ? ofRevision(Long.parseLong(text))
          : new Point(OffsetDateTime.parse(text).toInstant().toEpochMilli(), true);
    } catch (DateTimeException | ArithmeticException malformed) {
      throw MusterException.invalidParameter(
          parameter, "must be a revision, or a time such as 2027-01-31T14:00:00Z");
    }
  }

  /** Returns whether an event with this revision and time happened after the point. */
  public boolean precedes(long revision, long millis) {
    return value < (isTime ? millis : revision);
  }

  public boolean precedes(Release release) {
    return precedes(release.revision(), release.millis());
  }

  @Override
  public String toString() {
    return isTime ? Instant.ofEpochMilli(value).toString() : "revision " + value;
  }
}
