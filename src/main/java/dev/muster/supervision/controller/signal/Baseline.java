package dev.muster.supervision.controller.signal;

import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.traffic.Interval;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a cohort's processes counted before a change first reached it. The cohort's total is
 * replicated. Each process's own past comes from this node's history. Not thread-safe.
 *
 * @param <T> the summary of a past
 */
final class Baseline<T> {
  /** The clocks of two nodes, and the delay of a report, can shift an interval this much. */
  static final long TOLERANCE_MILLIS = 500;

  /** How many processes make up the total. */
  static final int PROCESSES_MAX = 20;

  private final Type<T> type;
  private final ClusterClock clock;
  private final long untilMillis;
  private final Map<String, T> byClient = new HashMap<>();
  private T total;

  /** How one signal summarizes, adds up and stores a past. */
  record Type<T>(
      T none,
      Function<List<Interval>, T> summarize,
      Predicate<T> isEmpty,
      BinaryOperator<T> plus,
      Function<T, String> encode,
      Function<String, T> decode) {}

  private Baseline(Type<T> type, ClusterClock clock, long untilMillis, T total) {
    this.type = type;
    this.clock = clock;
    this.untilMillis = untilMillis;
    this.total = total;
  }

  /** Adds up the past of the running processes or, if they have none, of their predecessors. */
  static <T> Baseline<T> measure(
      Type<T> type,
      ClusterClock clock,
      long untilMillis,
      List<Subject> subjects,
      Function<Subject, List<Interval>> history) {
    var baseline = new Baseline<>(type, clock, untilMillis, type.none);
    for (boolean isEnded : List.of(false, true)) {
      if (type.isEmpty.test(baseline.total)) {
        baseline.total =
            subjects.stream()
                .filter(each -> each.run().isEnded() == isEnded)
                .map(each -> baseline.past(history.apply(each)))
                .filter(type.isEmpty.negate())
                .limit(PROCESSES_MAX)
                .reduce(type.none, type.plus);
      }
    }
    return baseline;
  }

  long ageMillis() {
    return clock.ageMillis(untilMillis);
  }

  T total() {
    return total;
  }

  /** Returns a process's own past, and remembers it for longer than the history does. */
  T own(String client, List<Interval> history) {
    return byClient.computeIfAbsent(client, first -> past(history));
  }

  /** Returns the remembered past of a process. */
  T own(String client) {
    return byClient.getOrDefault(client, type.none);
  }

  private T past(List<Interval> history) {
    long ageMillis = ageMillis();
    return type.summarize.apply(
        history.stream()
            .filter(each ->
                clock.ageMillis(each.fromMillis()) > ageMillis
                    && clock.ageMillis(each.appliedMillis()) > ageMillis + TOLERANCE_MILLIS)
            .toList());
  }

  String encode() {
    return untilMillis + "," + type.encode.apply(total);
  }

  static <T> Baseline<T> decode(Type<T> type, ClusterClock clock, String text) {
    String[] fields = text.split(",", 2);
    return new Baseline<>(type, clock, Long.parseLong(fields[0]), type.decode.apply(fields[1]));
  }
}
