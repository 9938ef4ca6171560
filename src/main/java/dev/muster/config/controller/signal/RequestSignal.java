package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.Member;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.signal.Measurement.Sample;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.Regression;
import dev.muster.config.traffic.RequestCounts;
import dev.muster.config.traffic.RequestHistory;
import dev.muster.config.traffic.Stretch;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A process is failing if its requests fare clearly worse than they did before the change. */
final class RequestSignal implements Signal {
  /** By then, the counts from just before the change have arrived. */
  private static final long BASELINE_DELAY_MILLIS = 6_000;

  /** How long a new process may be slow. */
  private static final long WARM_UP_MILLIS = 60_000;

  /** How long a result waits for counts, or for raised errors to become conclusive. */
  private static final long EXTENSION_MILLIS = 60_000;

  /** Processes send their counts every five seconds during a retest. Older ones prove nothing. */
  private static final long RETEST_AGE_MILLIS_MAX = 12_000;

  /** Fewer requests do not show that a process is well. */
  private static final int REQUESTS_MIN = 5;

  private final RequestHistory history;
  private final ClusterClock clock;
  private @Nullable RequestBaseline baseline;
  private boolean isBaselineFinal;
  private @Nullable Long dueMillis;

  /** The latest comparison of each process, by client. */
  private Map<String, Comparison> comparisons = Map.of();

  /**
   * A process's latest steady stretch, beside its baseline.
   *
   * @param newest the last interval that it has reported
   * @param requests how many it has served since it got or lost the change
   * @param regression null unless it is clearly worse
   * @param isRaised whether it looks worse, clearly or not
   * @param wellSinceMillis when it last looked worse
   */
  private record Comparison(
      Interval newest,
      long requests,
      RequestCounts before,
      RequestCounts after,
      @Nullable Regression regression,
      boolean isRaised,
      long wellSinceMillis) {}

  RequestSignal(RequestHistory history, ClusterClock clock) {
    this.history = history;
    this.clock = clock;
  }

  @Override
  public Cause cause() {
    return Cause.REQUESTS;
  }

  @Override
  public @Nullable String baseline() {
    return baseline == null ? null : baseline.encode();
  }

  @Override
  public void restore(@Nullable String stored) {
    baseline = stored == null ? null : RequestBaseline.decode(clock, stored);
    isBaselineFinal = stored != null;
  }

  @Override
  public @Nullable Measurement measure(Round round) {
    if (!round.trial().judgesRequests()) {
      return null;
    }
    if (!isBaselineFinal) {
      updateBaseline(round);
    }
    comparisons = baseline == null ? Map.of() : compareAll(round, baseline);
    List<Comparison> ofCanaries =
        round.cohort().processes().stream()
            .filter(Observed::runsChange)
            .map(each -> comparisons.get(each.client()))
            .filter(Objects::nonNull)
            .toList();
    Regression common = commonRegression(ofCanaries);
    List<Sample> samples = new ArrayList<>();
    Map<String, String> sentences = new HashMap<>();
    for (Observed process : round.cohort().processes()) {
      Comparison own = comparisons.get(process.client());
      if (own != null && own.regression != null) {
        samples.add(Sample.failing(process, true));
        sentences.put(process.client(), own.regression.describe(process.member().name()));
      } else if (own != null && common != null && process.runsChange()) {
        samples.add(Sample.failing(process, true));
        sentences.put(process.client(), common.describe(ofCanaries.size() + " processes"));
      } else if (own != null && isWell(round, process, own)) {
        samples.add(
            Sample.well(
                process, Math.min(clock.ageMillis(own.wellSinceMillis), process.wellMillis())));
      }
    }
    Function<List<Observed>, String> sentence =
        failing -> sentences.getOrDefault(failing.get(0).client(), "");
    return new Measurement(
        samples,
        0,
        objection(round, ofCanaries),
        new Wording(
            sentence,
            sentence,
            "%d requests",
            ofCanaries.stream().mapToLong(Comparison::requests).sum()));
  }

  /** Measures the baseline when the first process gets the change, and once more a little later. */
  private void updateBaseline(Round round) {

    long exposedMillis =
        round.members().stream()
            .filter(each -> each.isCanary() && each.use() != Use.NONE)
            .mapToLong(each -> each.exposure().millis())
            .max()
            .orElse(-1);
    if (baseline == null
        ? exposedMillis >= 0 && hasCounts(round)
        : baseline.ageMillis() >= BASELINE_DELAY_MILLIS) {
      long ageMillis = baseline == null ? exposedMillis : baseline.ageMillis();
      baseline =
          RequestBaseline.measure(
              clock, clock.millis() - ageMillis, round.members(), each -> intervals(round, each));
      isBaselineFinal = ageMillis >= BASELINE_DELAY_MILLIS;
    }
  }

  private boolean hasCounts(Round round) {
    return round.members().stream().anyMatch(each -> !intervals(round, each).isEmpty());
  }

  private List<Interval> intervals(Round round, Member member) {
    return history.of(round.trial().namespace(), member.cohort().application(), member.client());
  }

  /** The processes without the change matter only for a retest. */
  private Map<String, Comparison> compareAll(Round round, RequestBaseline past) {
    Retest retest = round.openRetest();
    RequestCounts usual = usual(round, past);
    Map<String, Comparison> next = new HashMap<>();
    for (Observed process : round.cohort().processes()) {
      boolean isCompared =
          process.runsChange() || (retest != null && process.standing() == Standing.OTHER);
      List<Interval> all = isCompared ? intervals(round, process.member()) : List.of();
      if (all.isEmpty()) {
        continue;
      }
      long ageMillis =
          process.hasChange() ? process.member().exposure().millis() : past.ageMillis();
      if (retest != null && (round.isRetested(process) || process.hasChange())) {
        ageMillis = Math.min(ageMillis, clock.ageMillis(retest.sinceMillis()));
      }
      RequestCounts before = past.of(process.client(), all, usual);
      Comparison last = comparisons.get(process.client());
      // Most rounds bring no new counts, and a bake time may cover thousands of processes.
      boolean isCurrent =
          last != null
              && retest == null
              && last.newest.equals(all.get(all.size() - 1))
              && last.before.equals(before);
      next.put(process.client(), isCurrent ? last : compare(process, all, ageMillis, before));
    }
    return next;
  }

  /**
   * Returns the cohort's past. The processes without the change stand in for it if it has no
   * requests, or if it shows an incident from which they have recovered.
   */
  private RequestCounts usual(Round round, RequestBaseline past) {
    RequestCounts total = past.total();
    if (total.all() >= REQUESTS_MIN
        && 10 * (total.serverErrors() + total.clientErrors()) < total.all()) {
      return total;
    }
    RequestCounts peers =
        round.cohort().processes().stream()
            .filter(each -> each.standing() == Standing.OTHER && !round.isRetested(each))
            .limit(RequestBaseline.PROCESSES_MAX)
            .map(each -> Stretch.baseline(intervals(round, each.member())))
            .reduce(RequestCounts.NONE, RequestCounts::plus);
    return peers.all() >= REQUESTS_MIN
            && (total.all() < REQUESTS_MIN || Regression.find(peers, total) != null)
        ? peers
        : total;
  }

  private Comparison compare(
      Observed process, List<Interval> all, long ageMillis, RequestCounts before) {
    Interval newest = all.get(all.size() - 1);
    // A process splits its counts where it applies a change, so that date is the more exact one.
    LongPredicate isRecent =
        millis -> clock.ageMillis(millis) <= ageMillis + RequestBaseline.TOLERANCE_MILLIS;
    ToLongFunction<Interval> date =
        isRecent.test(newest.appliedMillis()) ? Interval::appliedMillis : Interval::fromMillis;
    List<Interval> recent =
        all.stream().filter(each -> isRecent.test(date.applyAsLong(each))).toList();
    Stretch stretch =
        recent.isEmpty() ? new Stretch(clock.millis(), RequestCounts.NONE) : Stretch.latest(recent);
    Regression regression = Regression.find(before, stretch.counts());
    if (regression != null
        && regression.kind() == Regression.Kind.SLOW
        && !hasPast(all, isRecent)) {
      regression =
          Regression.find(
              before, Stretch.sum(recent.stream().filter(RequestSignal::isWarm).toList()));
    }
    boolean isRaised = Regression.isPossible(before, stretch.counts());
    Comparison last = comparisons.get(process.client());
    long wellSinceMillis = last == null ? stretch.fromMillis() : last.wellSinceMillis;
    return new Comparison(
        newest,
        Stretch.sum(recent).all(),
        before,
        stretch.counts(),
        regression,
        isRaised,
        isRaised ? clock.millis() : wellSinceMillis);
  }

  /** Returns whether the process's current run served some fast requests before the change. */
  private static boolean hasPast(List<Interval> all, LongPredicate isRecent) {
    long startedMillis = all.get(all.size() - 1).startedMillis();
    RequestCounts past =
        Stretch.sum(
            all.stream()
                .filter(
                    each ->
                        each.startedMillis() == startedMillis
                            && !isRecent.test(each.appliedMillis()))
                .toList());
    return past.all() - past.slower().get(Regression.FIRST_SLOW_BUCKET) >= REQUESTS_MIN;
  }

  private static boolean isWarm(Interval interval) {
    return interval.fromMillis() - interval.startedMillis() >= WARM_UP_MILLIS;
  }

  /** Finds errors that are clear only in the sum of several processes with little traffic. */
  private static @Nullable Regression commonRegression(List<Comparison> all) {
    if (all.size() < 2) {
      return null;
    }
    RequestCounts before = all.get(0).before;
    Regression found =
        Regression.find(
            before,
            all.stream()
                .filter(each -> each.regression == null && each.before.equals(before))
                .map(Comparison::after)
                .reduce(RequestCounts.NONE, RequestCounts::plus));
    return found == null || found.kind() == Regression.Kind.SLOW ? null : found;
  }

  /** Users may have left a failed canary, so it needs no requests to get the change again. */
  private boolean isWell(Round round, Observed process, Comparison own) {
    boolean isStale =
        round.openRetest() != null
            && clock.ageMillis(own.newest.toMillis()) > RETEST_AGE_MILLIS_MAX;
    boolean mayBeIdle = !process.hasChange() && round.isRetested(process);
    return !own.isRaised && !isStale && (own.requests >= REQUESTS_MIN || mayBeIdle);
  }

  private @Nullable Objection objection(Round round, List<Comparison> ofCanaries) {
    if (!round.isDue() || baseline == null) {
      dueMillis = null;
      return null;
    }
    dueMillis = dueMillis == null ? clock.millis() : dueMillis;
    long waitedMillis = clock.ageMillis(dueMillis);
    boolean lacksCounts =
        ofCanaries.isEmpty()
            ? round.cohort().has(Standing.TRYING) && !hasCounts(round)
            : ofCanaries.stream()
                .anyMatch(
                    each ->
                        clock.ageMillis(each.newest.toMillis())
                            > waitedMillis + RequestBaseline.TOLERANCE_MILLIS);
    if (lacksCounts) {
      return new Objection(
          waitedMillis < EXTENSION_MILLIS ? Objection.Kind.PENDING : Objection.Kind.MISSING,
          "Processes of " + round.name() + " have stopped sending their request counts.");
    }
    // Slowness becomes conclusive only some time after the warm-up.
    Predicate<Comparison> isUndecided =
        each ->
            each.isRaised
                && (waitedMillis < EXTENSION_MILLIS
                    || clock.ageMillis(each.newest.startedMillis())
                        < WARM_UP_MILLIS + EXTENSION_MILLIS);
    return ofCanaries.stream().anyMatch(isUndecided)
        ? Objection.Kind.PENDING.because(
            "The requests of " + round.name() + " look worse, but are too few to tell.")
        : null;
  }
}
