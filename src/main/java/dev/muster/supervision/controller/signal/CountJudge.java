package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.CountRound.Role;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.RequestHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Compares what each process counts with a baseline from before the change. This class decides when
 * the baseline is taken, which counts are compared, and how long a result waits for them. A
 * subclass says what "worse" means. It serves one cohort and change, and is not thread-safe.
 *
 * @param <T> the summary of a past
 * @param <C> the comparison of one process with such a past
 */
public abstract class CountJudge<T, C extends CountJudge.Compared<T>> {

  /**
   * What the counts say in one round.
   *
   * @param failures a statement about each process that is clearly worse, by client
   * @param wellMillis how long each of those that are known to be well has been so, by client
   * @param objection why the change cannot pass now, or null
   */
  public record Result(
      Map<String, Reason> failures,
      Map<String, Long> wellMillis,
      @Nullable Objection objection,
      Basis basis) {}

  /** What the counts contribute to a pass, as in {@link Wording}. */
  public record Basis(String words, long requests, Reason omitted) {}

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

  CountJudge(Baseline.Type<T> type, RequestHistory history, ClusterClock clock) {
    this.type = type;
    this.history = history;
    this.clock = clock;
  }

  public abstract Retest.Cause cause();

  /** Returns what a process is compared with in this round, as a function of its own past. */
  abstract UnaryOperator<T> expectation(CountRound round, Baseline<T> past);

  /**
   * Compares the end of a history, which is not empty, with a baseline.
   *
   * @param ageMillis the time since the process got or lost the change
   */
  abstract C compare(List<Interval> history, long ageMillis, T before, @Nullable C last);

  /** Returns a statement about each process that is clearly worse, by client. */
  abstract Map<String, Reason> failures(CountRound round, Baseline<T> past);

  /** Returns whether the counts without the change show that the past is no fair baseline. */
  abstract boolean hasNewNormal(CountRound round, T total);

  abstract Basis basis(CountRound round);

  /** Takes one round, and returns a further reason why the cohort cannot pass, or null. */
  @Nullable Objection doubt(CountRound round) {
    return null;
  }

  /** Returns whether a retest judges a process only by its counts in the current phase. */
  boolean startsAfresh(CountRound round, Subject process) {
    return round.isRetested(process) || process.runsChange();
  }

  /** Returns what a later leader needs to know about the time before the change, or null. */
  public final @Nullable String baseline() {
    return baseline == null ? null : baseline.encode();
  }

  /** Takes over an earlier {@link #baseline}, before the first round. */
  public final void restore(@Nullable String stored) {
    baseline = stored == null ? null : Baseline.decode(type, clock, stored);
    isBaselineFinal = stored != null;
  }

  public final Result judge(CountRound round) {
    if (!isBaselineFinal) {
      updateBaseline(round);
    } else if (baseline != null && isObsolete(round, baseline)) {
      baseline =
          Baseline.measure(
              type, clock, clock.millis(), round.subjects(), each -> intervals(round, each));
    }
    comparisons = baseline == null ? Map.of() : compareAll(round, baseline);
    Map<String, Reason> failures = baseline == null ? Map.of() : failures(round, baseline);
    Map<String, Long> wellMillis = new HashMap<>();
    for (Subject process : round.subjects()) {
      C own = comparisons.get(process.client());
      if (own != null && !failures.containsKey(process.client()) && isWell(round, process, own)) {
        wellMillis.put(
            process.client(),
            Math.min(clock.ageMillis(own.wellSinceMillis()), process.wellMillis()));
      }
    }
    Objection doubt = doubt(round);
    Objection missing = objection(round, comparisons(round, Subject::runsChange));
    return new Result(failures, wellMillis, missing == null ? doubt : missing, basis(round));
  }

  final Map<String, C> comparisons() {
    return comparisons;
  }

  final List<C> comparisons(CountRound round, Predicate<Subject> filter) {
    return round.subjects().stream()
        .filter(filter)
        .map(each -> comparisons.get(each.client()))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns how the processes that have not had the change are doing now. */
  final T peers(CountRound round) {
    return sumOfPeers(round, each -> type.summarize().apply(intervals(round, each)));
  }

  /** Returns how the same processes were doing before the change. */
  final T peersBefore(CountRound round, Baseline<T> past) {
    return sumOfPeers(round, each -> past.own(each.client(), intervals(round, each)));
  }

  private T sumOfPeers(CountRound round, Function<Subject, T> counts) {
    return round.subjects().stream()
        .filter(each -> each.role() == Role.PEER && !round.isRetested(each))
        .limit(Baseline.PROCESSES_MAX)
        .map(counts)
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
  private void updateBaseline(CountRound round) {
    long exposedMillis = round.exposedMillis();
    if (baseline == null
        ? exposedMillis >= 0 && hasCounts(round)
        : baseline.ageMillis() >= TrialTimes.BASELINE_DELAY_MILLIS) {
      long ageMillis = baseline == null ? exposedMillis : baseline.ageMillis();
      baseline =
          Baseline.measure(
              type,
              clock,
              clock.millis() - ageMillis,
              round.subjects(),
              each -> intervals(round, each));
      isBaselineFinal = ageMillis >= TrialTimes.BASELINE_DELAY_MILLIS;
    }
  }

  /**
   * Another change, such as a kill switch, may have set a new normal, and so may the first callers
   * of an idle application. That can be measured once no process has had this change for a while.
   */
  private boolean isObsolete(CountRound round, Baseline<T> past) {
    CountRound.Retesting retest = round.retest();
    return retest != null
        && retest.isWithdrawnFor(cause())
        && retest.phaseMillis() >= TrialTimes.EXTENSION_MILLIS
        && retest.isChangeGone()
        && (hasNewNormal(round, past.total()) || retest.publishedAgeMillis() < past.ageMillis());
  }

  private boolean hasCounts(CountRound round) {
    return round.subjects().stream().anyMatch(each -> !intervals(round, each).isEmpty());
  }

  List<Interval> intervals(CountRound round, Subject process) {
    return history.of(round.namespace(), round.cohort().application(), process.client());
  }

  /** The processes without the change matter only for a retest. */
  private Map<String, C> compareAll(CountRound round, Baseline<T> past) {
    CountRound.Retesting retest = round.retest();
    UnaryOperator<T> expectation = expectation(round, past);
    Map<String, C> next = new HashMap<>();
    for (Subject process : round.subjects()) {
      boolean isCompared = process.runsChange() || (retest != null && process.role() == Role.PEER);
      List<Interval> all = isCompared ? intervals(round, process) : List.of();
      if (all.isEmpty()) {
        continue;
      }
      long ageMillis =
          process.runsChange() ? process.changeMillis() : coveringAgeMillis(all, past.ageMillis());
      if (retest != null && startsAfresh(round, process)) {
        ageMillis = Math.min(ageMillis, clock.ageMillis(retest.state().sinceMillis()));
      }
      T before = expectation.apply(past.own(process.client(), all));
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

  private boolean isWell(CountRound round, Subject process, C own) {
    boolean isStale =
        round.retest() != null
            && clock.ageMillis(own.newest().toMillis()) > TrialTimes.RETEST_COUNTS_MILLIS_MAX;
    boolean isRecovering = !process.runsChange() && round.isRetested(process);
    return !own.isRaised() && !isStale && own.isConclusive(isRecovering);
  }

  private @Nullable Objection objection(CountRound round, List<C> ofCanaries) {
    if (!round.isDue() || baseline == null) {
      dueMillis = null;
      // The part of a change that needs no restart may already fail. A restart would spread that.
      return baseline != null && !isBaselineFinal && round.has(Role.PARTIAL_USER)
          ? Objection.Kind.PENDING.because(ReasonKind.FIRST_COUNTS_DUE.of(round.name()))
          : null;
    }
    dueMillis = dueMillis == null ? clock.millis() : dueMillis;
    long waitedMillis = clock.ageMillis(dueMillis);
    boolean lacksCounts =
        ofCanaries.isEmpty()
            ? round.has(Role.USER) && !hasCounts(round)
            : ofCanaries.stream()
                .anyMatch(each ->
                    clock.ageMillis(each.newest().toMillis())
                        > waitedMillis + Baseline.TOLERANCE_MILLIS);
    if (lacksCounts) {
      return waitedMillis < TrialTimes.EXTENSION_MILLIS
          ? Objection.Kind.PENDING.because(ReasonKind.FIRST_COUNTS_DUE.of(round.name()))
          : Objection.Kind.MISSING.because(ReasonKind.COUNTS_STOPPED.of(round.name()));
    }
    // A new process's counts become conclusive only some time after its warm-up.
    Predicate<C> isUndecided =
        each ->
            each.isRaised()
                && (waitedMillis < TrialTimes.EXTENSION_MILLIS
                    || clock.ageMillis(each.newest().startedMillis())
                        < TrialTimes.WARM_UP_MILLIS + TrialTimes.EXTENSION_MILLIS);
    return ofCanaries.stream().anyMatch(isUndecided)
        ? Objection.Kind.PENDING.because(ReasonKind.TOO_FEW_REQUESTS.of(round.name()))
        : null;
  }
}
