package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.Member;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.signal.Measurement.Sample;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A process is failing if its requests fare clearly worse than they did before the change. */
final class RequestSignal implements Signal {
  /** By then, the counts from just before the change have arrived. */
  private static final long BASELINE_DELAY_MILLIS = 6_000;

  /** How long a result waits for counts, or for raised errors to become conclusive. */
  private static final long EXTENSION_MILLIS = 60_000;

  /** Processes send their counts every five seconds during a retest. Older ones prove nothing. */
  private static final long RETEST_AGE_MILLIS_MAX = 12_000;

  private final RequestHistory history;
  private final ClusterClock clock;
  private final Doubts doubts;
  private @Nullable RequestBaseline baseline;
  private boolean isBaselineFinal;
  private @Nullable Long dueMillis;

  /** The latest comparison of each process, by client. */
  private Map<String, Comparison> comparisons = Map.of();

  RequestSignal(RequestHistory history, ClusterClock clock) {
    this.history = history;
    this.clock = clock;
    this.doubts = new Doubts(clock);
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
    } else if (baseline != null && isObsolete(round, baseline)) {
      baseline =
          RequestBaseline.measure(
              clock, clock.millis(), round.members(), each -> intervals(round, each));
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
    Map<String, Reason> sentences = new HashMap<>();
    for (Observed process : round.cohort().processes()) {
      Comparison own = comparisons.get(process.client());
      if (own != null && own.regression() != null && baseline != null) {
        samples.add(Sample.failing(process, true));
        sentences.put(
            process.client(),
            baseline.ownView(process.client(), own.regression()).reason(process.member().name()));
      } else if (own != null && common != null && process.runsChange()) {
        samples.add(Sample.failing(process, true));
        sentences.put(process.client(), common.reason(ofCanaries.size() + " processes"));
      } else if (own != null && isWell(round, process, own)) {
        samples.add(
            Sample.well(
                process, Math.min(clock.ageMillis(own.wellSinceMillis()), process.wellMillis())));
      }
    }
    Function<List<Observed>, Reason> sentence =
        failing -> sentences.getOrDefault(failing.get(0).client(), Reason.NONE);
    long requests =
        round.cohort().processes().stream()
            .filter(Observed::usesChange)
            .map(each -> comparisons.get(each.client()))
            .filter(Objects::nonNull)
            .filter(each -> each.before().all() > 0)
            .mapToLong(Comparison::requests)
            .sum();
    Objection doubt = doubts.update(round, comparisons, each -> intervals(round, each));
    Objection missing = objection(round, ofCanaries);
    return new Measurement(
        samples,
        0,
        missing == null ? doubt : missing,
        new Wording(sentence, sentence, requests > 0 ? "their requests" : "", requests));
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

  /**
   * Another change, such as a kill switch, may have set a new normal, and so may the first callers
   * of an idle application. That can be measured once no process has had this change for a while.
   */
  private boolean isObsolete(Round round, RequestBaseline past) {
    return round.retests(this, Phase.WITHDRAWN)
        && round.cohort().phaseMillis() >= EXTENSION_MILLIS
        && round
                .cohort()
                .count(
                    each ->
                        each.hasChange()
                            || (round.isRetested(each) && each.member().exposure().awaitsRestart()))
            == 0
        && (hasNewCallers(past)
            || round
                    .cohort()
                    .count(each -> each.member().exposure().publishedAgeMillis() < past.ageMillis())
                > 0);
  }

  /** Returns whether an application that was idle returns 4xx statuses also without the change. */
  private boolean hasNewCallers(RequestBaseline past) {
    return past.total().all() < Regression.PRESUMED_REQUESTS
        && comparisons.values().stream()
            .anyMatch(
                each ->
                    each.isRaised() && each.after().clientErrors() > each.after().serverErrors());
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
          process.hasChange()
              ? process.member().exposure().millis()
              : coveringAgeMillis(all, past.ageMillis());
      if (retest != null && (round.isRetested(process) || process.hasChange())) {
        ageMillis = Math.min(ageMillis, clock.ageMillis(retest.sinceMillis()));
      }
      RequestCounts before = past.of(process.client(), all, usual);
      Comparison last = comparisons.get(process.client());
      // Most rounds bring no new counts, and a bake time may cover thousands of processes.
      boolean isCurrent =
          last != null
              && retest == null
              && last.newest().equals(all.get(all.size() - 1))
              && last.before().equals(before);
      next.put(
          process.client(), isCurrent ? last : Comparison.of(clock, all, ageMillis, before, last));
    }
    return next;
  }

  /** A process without the change has no split, so its interval around that moment counts whole. */
  private long coveringAgeMillis(List<Interval> all, long ageMillis) {
    return all.stream()
        .mapToLong(each -> clock.ageMillis(each.fromMillis()))
        .filter(age -> age >= ageMillis)
        .min()
        .orElse(ageMillis);
  }

  /**
   * Returns the cohort's past. The processes without the change stand in for it if it has no
   * requests, or if it shows an incident from which they have recovered.
   */
  private RequestCounts usual(Round round, RequestBaseline past) {
    RequestCounts total = past.total();
    if (total.all() >= Comparison.REQUESTS_MIN
        && 10 * (total.serverErrors() + total.clientErrors()) < total.all()) {
      return total;
    }
    RequestCounts peers =
        round.cohort().processes().stream()
            .filter(each -> each.standing() == Standing.OTHER && !round.isRetested(each))
            .limit(RequestBaseline.PROCESSES_MAX)
            .map(each -> Stretch.baseline(intervals(round, each.member())))
            .reduce(RequestCounts.NONE, RequestCounts::plus);
    return peers.all() >= Comparison.REQUESTS_MIN
            && (total.all() < Comparison.REQUESTS_MIN || Regression.find(peers, total) != null)
        ? peers
        : total;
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

  /** Users may have left a failed canary, so it needs no requests to get the change again. */
  private boolean isWell(Round round, Observed process, Comparison own) {
    boolean isStale =
        round.openRetest() != null
            && clock.ageMillis(own.newest().toMillis()) > RETEST_AGE_MILLIS_MAX;
    boolean mayBeIdle = !process.hasChange() && round.isRetested(process);
    return !own.isRaised() && !isStale && (own.requests() >= Comparison.REQUESTS_MIN || mayBeIdle);
  }

  private @Nullable Objection objection(Round round, List<Comparison> ofCanaries) {
    if (!round.isDue() || baseline == null) {
      dueMillis = null;
      // The part of a change that needs no restart may already fail. A restart would spread that.
      return baseline != null && !isBaselineFinal && round.cohort().has(Standing.NEEDS_RESTART)
          ? Objection.Kind.PENDING.because(ReasonKind.FIRST_COUNTS_DUE.of(round.name()))
          : null;
    }
    dueMillis = dueMillis == null ? clock.millis() : dueMillis;
    long waitedMillis = clock.ageMillis(dueMillis);
    boolean lacksCounts =
        ofCanaries.isEmpty()
            ? round.cohort().has(Standing.TRYING) && !hasCounts(round)
            : ofCanaries.stream()
                .anyMatch(
                    each ->
                        clock.ageMillis(each.newest().toMillis())
                            > waitedMillis + RequestBaseline.TOLERANCE_MILLIS);
    if (lacksCounts) {
      return new Objection(
          waitedMillis < EXTENSION_MILLIS ? Objection.Kind.PENDING : Objection.Kind.MISSING,
          ReasonKind.COUNTS_STOPPED.of(round.name()));
    }
    // Slowness becomes conclusive only some time after the warm-up.
    Predicate<Comparison> isUndecided =
        each ->
            each.isRaised()
                && (waitedMillis < EXTENSION_MILLIS
                    || clock.ageMillis(each.newest().startedMillis())
                        < Comparison.WARM_UP_MILLIS + EXTENSION_MILLIS);
    return ofCanaries.stream().anyMatch(isUndecided)
        ? Objection.Kind.PENDING.because(ReasonKind.TOO_FEW_REQUESTS.of(round.name()))
        : null;
  }
}
