package dev.muster.migration.compare;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The queries to run on both servers.
 *
 * @param coverage sentences that tell the user what the queries include and leave out
 */
public record ComparisonPlan(
    ComparedServer old, ComparedServer muster, List<Query> queries, List<String> coverage) {
  /**
   * A read that works on either server.
   *
   * @param read returns the values of each subject that exists: an application, key or instance
   */
  record Query(
      String name, Function<ComparedServer, Map<String, Map<String, ComparedValue>>> read) {
    /** Creates a query for one subject, which may be missing. */
    static Query of(
        String subject, Function<ComparedServer, Optional<Map<String, ComparedValue>>> read) {
      return new Query(
          subject,
          server -> read.apply(server).map(values -> Map.of(subject, values)).orElse(Map.of()));
    }
  }
}
