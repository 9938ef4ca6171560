package dev.muster.supervision.traffic;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the sources of a process have counted in some time. It omits those without an event.
 *
 * @param topics those that the process held at the end of that time, or null if they are unknown
 */
public record SourceCounts(Map<Source, Count> bySource, LogLevels levels, @Nullable Topics topics) {
  public static final SourceCounts NONE = new SourceCounts(Map.of(), LogLevels.ALL_ON, null);

  /**
   * The events of one source.
   *
   * @param failures ERROR events, or failed calls
   * @param calls 0 for a logger
   * @param squares the sum of the squared failures of each report. It still tells one burst from
   *     steady failures after reports have been added up
   */
  public record Count(long failures, long calls, double squares) {
    static final Count NONE = new Count(0, 0, 0);

    static Count ofReport(long failures, long calls) {
      return new Count(failures, calls, (double) failures * failures);
    }

    Count plus(Count other) {
      return new Count(failures + other.failures, calls + other.calls, squares + other.squares);
    }

    /** Returns how many failures typically come in one report. */
    double burstSize() {
      return failures == 0 ? 1 : Math.max(1, squares / failures);
    }

    /**
     * Returns how many independent events the failures amount to (Kish's effective sample size).
     */
    double bursts() {
      return failures / burstSize();
    }
  }

  Count of(Source source) {
    return bySource.getOrDefault(source, Count.NONE);
  }

  /** Returns the failures of all sources of a kind. */
  long failures(Source.Kind kind) {
    long failures = 0;
    for (var each : bySource.entrySet()) {
      failures += each.getKey().kind() == kind ? each.getValue().failures : 0;
    }
    return failures;
  }

  public SourceCounts plus(SourceCounts later) {
    Map<Source, Count> sums = new HashMap<>(bySource);
    later.bySource.forEach((source, count) -> sums.merge(source, count, Count::plus));
    return new SourceCounts(sums, later.levels, later.topics);
  }

  /** Returns the events since earlier cumulative counts, or null if a number has decreased. */
  @Nullable SourceCounts since(SourceCounts earlier) {
    Map<Source, Count> added = HashMap.newHashMap(bySource.size());
    for (var each : bySource.entrySet()) {
      Count before = earlier.of(each.getKey());
      long failures = each.getValue().failures - before.failures;
      long calls = each.getValue().calls - before.calls;
      if (failures < 0 || calls < 0) {
        return null;
      } else if (failures + calls > 0) {
        added.put(each.getKey(), Count.ofReport(failures, calls));
      }
    }
    return bySource.keySet().containsAll(earlier.bySource.keySet())
        ? new SourceCounts(added, levels, topics)
        : null;
  }
}
