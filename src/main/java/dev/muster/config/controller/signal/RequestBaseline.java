package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.Member;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.Regression;
import dev.muster.config.traffic.RequestCounts;
import dev.muster.config.traffic.Stretch;
import dev.muster.store.replicated.ClusterClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a cohort served requests before a change first reached it. The cohort's total is replicated.
 * Each process's own past comes from this node's history. Not thread-safe.
 */
final class RequestBaseline {
  /** The clocks of two nodes, and the delay of a report, can shift an interval this much. */
  static final long TOLERANCE_MILLIS = 500;

  /** How many processes make up the total. */
  static final int PROCESSES_MAX = 20;

  private final ClusterClock clock;
  private final long untilMillis;
  private final Map<String, RequestCounts> byClient = new HashMap<>();
  private RequestCounts total = RequestCounts.NONE;

  private RequestBaseline(ClusterClock clock, long untilMillis) {
    this.clock = clock;
    this.untilMillis = untilMillis;
  }

  /** Adds up the past of the running processes or, if they have none, of their predecessors. */
  static RequestBaseline measure(
      ClusterClock clock,
      long untilMillis,
      List<Member> members,
      Function<Member, List<Interval>> history) {
    var baseline = new RequestBaseline(clock, untilMillis);
    for (boolean isEnded : List.of(false, true)) {
      if (baseline.total.all() == 0) {
        baseline.total =
            members.stream()
                .filter(each -> each.isEnded() == isEnded)
                .map(each -> baseline.past(history.apply(each)))
                .filter(counts -> counts.all() > 0)
                .limit(PROCESSES_MAX)
                .reduce(RequestCounts.NONE, RequestCounts::plus);
      }
    }
    return baseline;
  }

  long ageMillis() {
    return clock.ageMillis(untilMillis);
  }

  RequestCounts total() {
    return total;
  }

  /** Returns a process's own past if that differs from the total, or else the larger sample. */
  RequestCounts of(String client, List<Interval> history, RequestCounts usual) {
    RequestCounts own = byClient.computeIfAbsent(client, first -> past(history));
    return Stretch.differ(own, total) ? own : usual;
  }

  /** Returns a regression with the process's own numbers, if they are enough to show it. */
  Regression ownView(String client, Regression found) {
    RequestCounts own = byClient.getOrDefault(client, RequestCounts.NONE);
    return own.all() == 0
        ? found
        : Objects.requireNonNullElse(Regression.find(own, found.after()), found);
  }

  private RequestCounts past(List<Interval> history) {
    long ageMillis = ageMillis();
    return Stretch.baseline(
        history.stream()
            .filter(
                each ->
                    clock.ageMillis(each.fromMillis()) > ageMillis
                        && clock.ageMillis(each.appliedMillis()) > ageMillis + TOLERANCE_MILLIS)
            .toList());
  }

  String encode() {
    return Stream.concat(
            Stream.of(untilMillis, total.all(), total.serverErrors(), total.clientErrors()),
            total.slower().stream())
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }

  static RequestBaseline decode(ClusterClock clock, String text) {
    List<Long> fields = Stream.of(text.split(",", -1)).map(Long::valueOf).toList();
    var baseline = new RequestBaseline(clock, fields.get(0));
    baseline.total =
        new RequestCounts(
            fields.get(1), fields.get(2), fields.get(3), fields.subList(4, fields.size()));
    return baseline;
  }
}
