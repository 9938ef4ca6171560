package dev.muster.supervision.traffic;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka topics that an application consumed until it took up a change. Immutable.
 *
 * @param heldMillis when a process last held a partition, by topic
 */
public record LostTopics(Map<String, Long> heldMillis) implements Symptom {
  /** A rebalance may wait for a dead member, whose session lasts 45 s by default. */
  public static final long REBALANCE_MILLIS = 60_000;

  /** A process reports with each poll, so its last report may precede a change by this much. */
  private static final long POLL_MILLIS = 35_000;

  /** A consumer that was removed on purpose never recovers, so the finding must end by itself. */
  private static final long REPORTED_MILLIS_MAX = Duration.ofDays(1).toMillis();

  /**
   * Returns the topics that were last held between a change and two minutes after the last process
   * took it up, or null. One process after another may restart, and the last one holds everything.
   *
   * @param nextChangeMillis the time from which a new configuration belongs to a later change
   */
  public static @Nullable LostTopics find(
      List<List<Interval>> histories, long millis, long nextChangeMillis) {
    Map<String, Long> held = new TreeMap<>();
    long appliedMillis = millis;
    long newestMillis = millis;
    for (Interval each : histories.stream().flatMap(List::stream).toList()) {
      Topics topics = each.topics();
      if (topics != null) {
        topics
            .highestPartitions()
            .keySet()
            .forEach(topic -> held.merge(topic, each.toMillis(), Math::max));
      }
      appliedMillis = Math.max(appliedMillis, each.appliedMillis());
      newestMillis = Math.max(newestMillis, each.toMillis());
    }
    long untilMillis =
        Math.min(
            Math.min(appliedMillis + Onset.DELAY_MILLIS_MAX, nextChangeMillis - POLL_MILLIS),
            newestMillis - REBALANCE_MILLIS);
    held.values().removeIf(last -> last < millis - POLL_MILLIS || last > untilMillis);
    return held.isEmpty() ? null : new LostTopics(held);
  }

  @Override
  public @Nullable String describe(String application, List<List<Interval>> histories) {
    String names =
        heldMillis.entrySet().stream()
            .filter(topic ->
                histories.stream().allMatch(each -> lacks(each, topic.getKey(), topic.getValue())))
            .map(topic -> "`" + topic.getKey() + "`")
            .collect(Collectors.joining(", "));
    return histories.isEmpty() || names.isEmpty()
        ? null
        : "No process of %s holds a partition of %s any more.".formatted(application, names);
  }

  /** A process that cannot look at its consumers, as a native image, may hold any topic. */
  private static boolean lacks(List<Interval> history, String topic, long heldMillis) {
    Interval newest = history.get(history.size() - 1);
    Topics topics = newest.topics();
    return topics != null
        && !topics.mayInclude(topic)
        && newest.toMillis() - heldMillis < REPORTED_MILLIS_MAX;
  }
}
