package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.Member;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.signal.Measurement.Sample;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.RequestHistory;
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

/**
 * A signal that compares what each process counts with a baseline from before the change. This
 * class decides when the baseline is taken, which counts are compared, and how long a result waits
 * for them. A subclass says what "worse" means.
 *
 * @param <T> the summary of a past
 * @param <C> the comparison of one process with such a past
 */
abstract class CountSignal<T, C extends CountSignal.Compared<T>> implements Signal {
  /** By then, the counts from just before the change have arrived. */
  private static final long BASELINE_DELAY_MILLIS = 6_000;

  /** How long a result waits for counts, or for raised errors to become conclusive. */
  private static final long EXTENSION_MILLIS = 60_000;

  /** Processes send their counts every five seconds during a retest. Older ones prove nothing. */
  private static final long RETEST_AGE_MILLIS_MAX = 12_000;

  final ClusterClock clock;
  private final RequestHistory history;
  private final Baseline.Type<T> type;
  private @Nullable Baseline<T> baseline;
  private boolean isBaselineFinal;
  private @Nullable Long dueMillis;

  /** The latest comparison of each process, by client. */
  private Map<String, C> comparisons = Map.of();

  /** A process's latest counts, beside its baseline. */
  interface Compared<T> {
    /** Returns the last interval that the process has reported. */
    Interval newest();

    T before();

    /** Returns whether it looks worse, clearly or not. */
    boolean isRaised();

    /** Returns when it last looked worse. */
    long wellSinceMillis();

    /** Returns whether it has counted enough for the absence of failures to mean something. */
    boolean isConclusive(boolean isRecovering);
  }

  CountSignal(Baseline.Type<T> type, RequestHistory history, ClusterClock clock) {
    this.type = type;
    this.history = history;
    this.clock = clock;
  }

  /** Returns what is usual for the cohort, given its past. */
  abstract T usual(Round round, T total);

  /** Returns what one process is compared with. */
  abstract T expected(T own, T total, T usual);

  /**
   * Compares the end of a history, which is not empty, with a baseline.
   *
   * @param ageMillis the time since the process got or lost the change
   */
  abstract C compare(List<Interval> history, long ageMillis, T before, @Nullable C last);

  /** Returns a statement about each process that is clearly worse, by client. */
  abstract Map<String, Reason> failures(Round round, Baseline<T> past);

  /** Returns whether the counts without the change show that the past is no fair baseline. */
  abstract boolean hasNewNormal(Round round, T total);

  abstract Wording wording(Round round, Function<List<Observed>, Reason> failure);

  /** Takes one round, and returns a further reason why the cohort cannot pass, or null. */
  @Nullable Objection doubt(Round round) {
    return null;
  }

  /** Returns whether a retest judges a process only by its counts in the current phase. */
  boolean startsAfresh(Round round, Observed process) {
    return round.isRetested(process) || process.hasChange();
  }

  @Override
  public final @Nullable String baseline() {
    return baseline == null ? null : baseline.encode();
  }

  @Override
  public final void restore(@Nullable String stored) {
    baseline = stored == null ? null : Baseline.decode(type, clock, stored);
    isBaselineFinal = stored != null;
  }

  @Override
  public final @Nullable Measurement measure(Round round) {
    if (!round.trial().judgesRequests()) {
      return null;
    }
    if (!isBaselineFinal) {
      updateBaseline(round);
    } else if (baseline != null && isObsolete(round, baseline)) {
      baseline =
          Baseline.measure(
              type, clock, clock.millis(), round.members(), each -> intervals(round, each));
    }
    comparisons = baseline == null ? Map.of() : compareAll(round, baseline);
    Map<String, Reason> failures = baseline == null ? Map.of() : failures(round, baseline);
    List<Sample> samples = new ArrayList<>();
    for (Observed process : round.cohort().processes()) {
      C own = comparisons.get(process.client());
      if (failures.containsKey(process.client())) {
        samples.add(Sample.failing(process, true));
      } else if (own != null && isWell(round, process, own)) {
        samples.add(
            Sample.well(
                process, Math.min(clock.ageMillis(own.wellSinceMillis()), process.wellMillis())));
      }
    }
    Objection doubt = doubt(round);
    Objection missing = objection(round, comparisons(round, Observed::runsChange));
    return new Measurement(
        samples,
        0,
        missing == null ? doubt : missing,
        wording(round, failing -> failures.getOrDefault(failing.get(0).client(), Reason.NONE)));
  }

  final Map<String, C> comparisons() {
    return comparisons;
  }

  final List<C> comparisons(Round round, Predicate<Observed> filter) {
    return round.cohort().processes().stream()
        .filter(filter)
        .map(each -> comparisons.get(each.client()))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns how the processes that have not had the change are doing now. */
  final T peers(Round round) {
    return round.cohort().processes().stream()
        .filter(each -> each.standing() == Standing.OTHER && !round.isRetested(each))
        .limit(Baseline.PROCESSES_MAX)
        .map(each -> type.summarize().apply(intervals(round, each.member())))
        .reduce(type.none(), type.plus());
  }

  /** Returns the intervals since a process got or lost the change, which was some time ago. */
  static List<Interval> since(ClusterClock clock, List<Interval> history, long ageMillis) {
    LongPredicate isSince =
        millis -> clock.ageMillis(millis) <= ageMillis + Baseline.TOLERANCE_MILLIS;
    // A process splits its counts where it applies a change, so that date is the more exact one.
    ToLongFunction<Interval> date =
        isSince.test(history.get(history.size() - 1).appliedMillis())
            ? Interval::appliedMillis
            : Interval::fromMillis;
    return history.stream().filter(each -> isSince.test(date.applyAsLong(each))).toList();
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
          Baseline.measure(
              type,
              clock,
              clock.millis() - ageMillis,
              round.members(),
              each -> intervals(round, each));
      isBaselineFinal = ageMillis >= BASELINE_DELAY_MILLIS;
    }
  }

  /**
   * Another change, such as a kill switch, may have set a new normal, and so may the first callers
   * of an idle application. That can be measured once no process has had this change for a while.
   */
  private boolean isObsolete(Round round, Baseline<T> past) {
    return round.retests(this, Phase.WITHDRAWN)
        && round.cohort().phaseMillis() >= EXTENSION_MILLIS
        && round
                .cohort()
                .count(
                    each ->
                        each.hasChange()
                            || (round.isRetested(each) && each.member().exposure().awaitsRestart()))
            == 0
        && (hasNewNormal(round, past.total())
            || round
                    .cohort()
                    .count(each -> each.member().exposure().publishedAgeMillis() < past.ageMillis())
                > 0);
  }

  private boolean hasCounts(Round round) {
    return round.members().stream().anyMatch(each -> !intervals(round, each).isEmpty());
  }

  List<Interval> intervals(Round round, Member member) {
    return history.of(round.trial().namespace(), member.cohort().application(), member.client());
  }

  /** The processes without the change matter only for a retest. */
  private Map<String, C> compareAll(Round round, Baseline<T> past) {
    Retest retest = round.openRetest();
    T usual = usual(round, past.total());
    Map<String, C> next = new HashMap<>();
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
      if (retest != null && startsAfresh(round, process)) {
        ageMillis = Math.min(ageMillis, clock.ageMillis(retest.sinceMillis()));
      }
      T before = expected(past.own(process.client(), all), past.total(), usual);
      C last = comparisons.get(process.client());
      // Most rounds bring no new counts, and a bake time may cover thousands of processes.
      boolean isCurrent =
          last != null
              && retest == null
              && last.newest().equals(all.get(all.size() - 1))
              && last.before().equals(before);
      next.put(process.client(), isCurrent ? last : compare(all, ageMillis, before, last));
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

  private boolean isWell(Round round, Observed process, C own) {
    boolean isStale =
        round.openRetest() != null
            && clock.ageMillis(own.newest().toMillis()) > RETEST_AGE_MILLIS_MAX;
    boolean isRecovering = !process.hasChange() && round.isRetested(process);
    return !own.isRaised() && !isStale && own.isConclusive(isRecovering);
  }

  private @Nullable Objection objection(Round round, List<C> ofCanaries) {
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
                            > waitedMillis + Baseline.TOLERANCE_MILLIS);
    if (lacksCounts) {
      return new Objection(
          waitedMillis < EXTENSION_MILLIS ? Objection.Kind.PENDING : Objection.Kind.MISSING,
          ReasonKind.COUNTS_STOPPED.of(round.name()));
    }
    // A new process's counts become conclusive only some time after its warm-up.
    Predicate<C> isUndecided =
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
