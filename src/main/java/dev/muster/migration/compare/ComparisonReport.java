package dev.muster.migration.compare;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a comparison. It is safe to print.
 *
 * @param subjects the number of applications, keys or instances that either server has
 * @param values the number of values in them
 * @param excluded the number of queries that the user excluded
 */
public record ComparisonReport(
    List<String> coverage,
    int subjects,
    int values,
    int excluded,
    List<Difference> differences,
    List<Unreadable> unreadable) {
  /**
   * A value that differs, or is null on the side that lacks it.
   *
   * @param key null if one side lacks the whole subject
   */
  public record Difference(
      String subject, @Nullable String key, @Nullable String old, @Nullable String muster) {}

  /** A query that failed on one of the servers. */
  public record Unreadable(String subject, String reason) {}

  /** Returns whether every query succeeded and there was something to compare. */
  public boolean isComplete() {
    return unreadable.isEmpty() && (values > 0 || !differences.isEmpty());
  }
}
