package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.RequestCounts;
import dev.muster.supervision.traffic.RequestHistory;
import dev.muster.supervision.traffic.Stretch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A process is failing if its requests fare clearly worse than they did before the change. */
final class RequestJudge extends CountJudge<RequestCounts, Comparison> {
  private static final Baseline.Type<RequestCounts> TYPE =
      new Baseline.Type<>(
          RequestCounts.NONE,
          Stretch::baseline,
          counts -> counts.all() == 0,
          RequestCounts::plus,
          RequestCounts::encode,
          RequestCounts::decode);

  private final Doubts doubts;

  RequestJudge(RequestHistory history, ClusterClock clock) {
    super(TYPE, history, clock);
    this.doubts = new Doubts(clock);
  }

  @Override
  public Cause cause() {
    return Cause.REQUESTS;
  }

  /**
   * Selects a process's own past if that differs from the total, or else the larger sample. After
   * an incident from which the peers have recovered, a difference says nothing about the process,
   * because each one's counts cover another part of the incident.
   */
  @Override
  UnaryOperator<RequestCounts> expectation(CountRound round, Baseline<RequestCounts> past) {
    RequestCounts total = past.total();
    RequestCounts usual = usual(round, total);
    boolean havePeersRecovered =
        !usual.equals(total) && Regression.hasRecovered(peersBefore(round, past), usual);
    return own -> !havePeersRecovered && Stretch.differ(own, total) ? own : usual;
  }

  /**
   * Returns the cohort's past. The processes without the change stand in for it if it has no
   * requests, or if it shows errors or slowness from which they have recovered.
   */
  private RequestCounts usual(CountRound round, RequestCounts total) {
    long errors = total.serverErrors() + total.clientErrors();
    long slow = total.slower().get(Regression.FIRST_SLOW_BUCKET);
    if (total.all() >= Comparison.REQUESTS_MIN && 10 * Math.max(errors, slow) < total.all()) {
      return total;
    }
    RequestCounts peers = peers(round);
    return peers.all() >= Comparison.REQUESTS_MIN
            && (total.all() < Comparison.REQUESTS_MIN || Regression.hasRecovered(total, peers))
        ? peers
        : total;
  }

  @Override
  Comparison compare(
      List<Interval> history, long ageMillis, RequestCounts before, @Nullable Comparison last) {
    return Comparison.of(clock, history, ageMillis, before, last);
  }

  @Override
  Map<String, Reason> failures(CountRound round, Baseline<RequestCounts> past) {
    List<Comparison> ofCanaries = comparisons(round, Subject::runsChange);
    Regression common = commonRegression(ofCanaries);
    Map<String, Reason> failures = new HashMap<>();
    for (Subject process : round.subjects()) {
      Comparison own = comparisons().get(process.client());
      if (own != null && own.regression() != null && !mayWaitForProviders(round, own)) {
        failures.put(
            process.client(),
            ownView(past.own(process.client()), own.regression()).reason(process.run().name()));
      } else if (own != null && common != null && process.runsChange()) {
        failures.put(process.client(), common.reason(ofCanaries.size() + " processes"));
      }
    }
    return failures;
  }

  private boolean mayWaitForProviders(CountRound round, Comparison own) {
    return own.regression() != null
        && own.regression().kind() == Regression.Kind.SLOW
        && round.providersWarmUp().getAsBoolean();
  }

  /** Returns a regression with the process's own numbers, if they are enough to show it. */
  private static Regression ownView(RequestCounts own, Regression found) {
    return own.all() == 0
        ? found
        : Objects.requireNonNullElse(Regression.find(own, found.after()), found);
  }

  /** Finds errors that are clear only in the sum of several processes with little traffic. */
  private static @Nullable Regression commonRegression(List<Comparison> all) {
    if (all.size() < 2) {
      return null;
    }
    RequestCounts before = all.get(0).before();
    Regression found =
        Regression.find(
            before,
            all.stream()
                .filter(each -> each.regression() == null && each.before().equals(before))
                .map(Comparison::after)
                .reduce(RequestCounts.NONE, RequestCounts::plus));
    return found == null || found.kind() == Regression.Kind.SLOW ? null : found;
  }

  /** Returns whether an application that was idle returns 4xx statuses also without the change. */
  @Override
  boolean hasNewNormal(CountRound round, RequestCounts total) {
    return total.all() < Regression.PRESUMED_REQUESTS
        && comparisons().values().stream()
            .anyMatch(each ->
                each.isRaised() && each.after().clientErrors() > each.after().serverErrors());
  }

  @Override
  @Nullable Objection doubt(CountRound round) {
    Objection doubt = doubts.update(round, comparisons(), each -> intervals(round, each));
    return doubt == null
            && comparisons().values().stream().anyMatch(each -> mayWaitForProviders(round, each))
        ? Objection.Kind.DOUBTFUL.because(ReasonKind.SLOW_DURING_RESTARTS.of(round.name()))
        : doubt;
  }

  @Override
  Basis basis(CountRound round) {
    long requests =
        comparisons(round, Subject::usesChange).stream()
            .filter(each -> each.before().all() > 0)
            .mapToLong(Comparison::requests)
            .sum();
    return new Basis(requests > 0 ? "their requests" : "", requests, Reason.NONE);
  }
}
