package dev.muster.supervision.controller.signal;

import dev.muster.config.rollout.MetricCheck;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.run.Run;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Repeats a trial's metric check for one group of processes. Not thread-safe. */
final class MetricQuery {

  /**
   * The outcome of a query.
   *
   * @param value NaN if there is none
   * @param error why the query has failed, or null
   * @param isFinal whether the result was due when the query was sent
   */
  record Answer(
      double value,
      @Nullable String error,
      String query,
      Set<String> clients,
      long windowMillis,
      boolean isFinal) {}

  private final MetricSource source;
  private @Nullable CompletableFuture<Answer> pending;
  private @Nullable Answer latest;
  private long sentAgoMillis;

  /** How long the answers have covered without exceeding the limit. */
  private long passingMillis;

  MetricQuery(MetricSource source) {
    this.source = source;
  }

  void reset() {
    pending = null;
    latest = null;
    passingMillis = 0;
  }

  long passingMillis() {
    return passingMillis;
  }

  /** Sends a query if one is due, and returns the latest answer if there is one. */
  @Nullable Answer update(
      Signal.Round round, MetricCheck check, List<Observed> group, long windowMillis) {
    sentAgoMillis += round.elapsedMillis();
    if (group.isEmpty()) {
      reset();
    } else if (pending == null
        && (latest == null
            || round.isDue() != latest.isFinal
            || sentAgoMillis >= TrialTimes.METRIC_INTERVAL_MILLIS)) {
      sentAgoMillis = 0;
      pending = send(round, check, group, windowMillis);
    }
    if (pending != null && pending.isDone()) {
      latest = pending.join();
      pending = null;
    }
    passingMillis =
        latest != null && latest.value <= check.max()
            ? Math.max(latest.windowMillis, passingMillis + round.elapsedMillis())
            : 0;
    return latest;
  }

  /** Sends one query. The result never fails. */
  CompletableFuture<Answer> send(
      Signal.Round round, MetricCheck check, List<Observed> group, long windowMillis) {
    String namespace = round.trial().namespace();
    String query =
        check.fill(
            namespace,
            round.cohort().cohort().application(),
            group.stream().flatMap(each -> targets(each.member())).toList(),
            windowMillis);
    Set<String> clients = group.stream().map(Observed::client).collect(Collectors.toSet());
    return source
        .query(namespace, check, query)
        .handle((value, failure) ->
            new Answer(
                failure == null ? value.orElse(Double.NaN) : Double.NaN,
                failure == null
                    ? null
                    : String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage()),
                query,
                clients,
                windowMillis,
                round.isDue()));
  }

  private static Stream<MetricCheck.Target> targets(Member member) {
    Run run = member.run();
    return run.isRegistered()
        ? run.health().endpoints()
        : Stream.of(new MetricCheck.Target(run.client(), run.address(), 0));
  }
}
