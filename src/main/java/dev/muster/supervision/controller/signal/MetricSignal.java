package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Measurement.Sample;
import dev.muster.supervision.controller.signal.MetricQuery.Answer;
import dev.muster.supervision.run.Use;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The processes with the change are failing while the plan's query for them exceeds its limit.
 * During a retest, a second query measures the other processes.
 */
final class MetricSignal implements Signal {

  /** How many processes a query for comparison selects. */
  private static final int OTHERS_MAX = 20;

  private final MetricQuery ofSubjects;
  private final MetricQuery ofOthers;

  /** The value from before the change, until the application is within the limit; or else NaN. */
  private @Nullable CompletableFuture<Double> before;

  private double olderValue = Double.NaN;
  private @Nullable Retest retest;

  /** Whether the limit has been exceeded ever since a retest gave up. */
  private boolean isUnresolved;

  private long exceededAgoMillis = TrialTimes.METRIC_WINDOW_MILLIS_MAX;

  /** A lasting problem keeps its first wording, or each longer window would be a new reason. */
  private Reason problem = Reason.NONE;

  MetricSignal(MetricSource source) {
    this.ofSubjects = new MetricQuery(source);
    this.ofOthers = new MetricQuery(source);
  }

  @Override
  public Cause cause() {
    return Cause.METRIC;
  }

  @Override
  public @Nullable String baseline() {
    return Double.isNaN(olderValue) ? null : Double.toString(olderValue);
  }

  @Override
  public void restore(@Nullable String baseline) {
    before =
        CompletableFuture.completedFuture(
            baseline == null ? Double.NaN : Double.parseDouble(baseline));
  }

  @Override
  public @Nullable Measurement measure(Round round) {
    MetricCheck check = round.trial().plan().checks().metric();
    if (check == null) {
      return null;
    }
    followRetest(round);
    before = before == null ? valueBefore(round, check) : before;
    exceededAgoMillis += round.elapsedMillis();
    List<Observed> subjects = subjects(round);
    Answer answer = query(ofSubjects, round, check, subjects);
    double value = answer == null ? Double.NaN : answer.value();
    if (value > check.max()) {
      exceededAgoMillis = 0;
    } else if (value <= check.max()) {
      isUnresolved = false;
    }
    olderValue = before.getNow(Double.NaN);
    // An incident that is older than the change speaks against it only if it gets much worse.
    boolean isOlder = value > check.max() && value <= olderValue + Math.abs(olderValue);
    List<Sample> samples =
        new ArrayList<>(isOlder ? List.of() : samples(ofSubjects, answer, check, subjects));
    boolean needsOthers =
        round.openRetest() != null || value > check.max() || !Double.isNaN(olderValue);
    List<Observed> others = needsOthers ? others(round, subjects) : List.of();
    samples.addAll(samples(ofOthers, query(ofOthers, round, check, others), check, others));
    // A fix cures only its canaries, so the incident is over when the other processes are well.
    boolean coversAll = samples.size() == round.cohort().processes().size();
    if (ofOthers.passingMillis() > 0 || (others.isEmpty() && coversAll && value <= check.max())) {
      before = CompletableFuture.completedFuture(Double.NaN);
    }
    Function<List<Observed>, Reason> excess =
        failing ->
            value > check.max()
                ? ReasonKind.METRIC_VALUE.of(
                    number(value), Wording.names(failing), number(check.max()))
                : ReasonKind.METRIC_EXCEEDED.of(Wording.names(failing));
    boolean supportsPass = value <= check.max() && subjects.stream().anyMatch(Observed::usesChange);
    return new Measurement(
        samples,
        0,
        round.isDue()
                && subjects.stream().anyMatch(each -> each.standing() != Standing.NEEDS_RESTART)
            ? objection(round, answer, isOlder)
            : null,
        Wording.of(excess, supportsPass ? "the metric" : ""));
  }

  private void followRetest(Round round) {
    Retest current = round.trial().retest(round.cohort().cohort());
    if (current != null && !current.equals(retest)) {
      retest = current;
      isUnresolved = current.phase() == Phase.UNRESOLVED;
      exceededAgoMillis = 0; // The failure that is being retested may have raised the metric too.
      ofSubjects.reset();
    }
  }

  /** Asks for the value before any process can show the change, if it is not too late for that. */
  private CompletableFuture<Double> valueBefore(Round round, MetricCheck check) {

    // A process that is still starting has loaded the change, but serves nothing with it yet.
    Set<String> starting =
        round.cohort().processes().stream()
            .filter(each -> each.standing() == Standing.STARTING && !each.member().isRegistered())
            .map(Observed::client)
            .collect(Collectors.toSet());
    List<Observed> group =
        round.cohort().processes().stream()
            .filter(each -> !starting.contains(each.client()))
            .limit(OTHERS_MAX)
            .toList();
    boolean isTooLate =
        retest != null
            || round.members().stream()
                .anyMatch(each ->
                    each.use() != Use.NONE
                        && !starting.contains(each.client())
                        && each.exposure().millis() > TrialTimes.UNAFFECTED_MILLIS);
    if (isTooLate || group.isEmpty()) {
      return CompletableFuture.completedFuture(Double.NaN);
    }
    return ofOthers
        .send(round, check, group, TrialTimes.METRIC_WINDOW_MILLIS_MIN)
        .thenApply(answer -> answer.value() > check.max() ? answer.value() : Double.NaN);
  }

  /** The window leaves out earlier errors, so that they stop neither their fix nor a recovery. */
  private @Nullable Answer query(
      MetricQuery query, Round round, MetricCheck check, List<Observed> group) {
    long stepMillis = round.trial().plan().stepMillis();
    long minMillis =
        stepMillis == 0
            ? TrialTimes.METRIC_WINDOW_MILLIS_MIN
            : Math.min(stepMillis, TrialTimes.METRIC_WINDOW_MILLIS_MIN);
    long maxMillis =
        query == ofOthers
            ? minMillis
            : Math.min(TrialTimes.METRIC_WINDOW_MILLIS_MAX, Math.max(minMillis, exceededAgoMillis));
    List<Observed> ready = group.stream().filter(each -> each.wellMillis() >= minMillis).toList();
    return query.update(
        round,
        check,
        ready,
        ready.stream().mapToLong(Observed::wellMillis).reduce(maxMillis, Math::min));
  }

  private List<Sample> samples(
      MetricQuery query, @Nullable Answer answer, MetricCheck check, List<Observed> group) {
    if (answer == null || Double.isNaN(answer.value())) {
      return List.of();
    }
    return group.stream()
        .filter(each -> answer.clients().contains(each.client()))
        .map(each ->
            answer.value() <= check.max()
                ? Sample.well(each, Math.min(each.wellMillis(), query.passingMillis()))
                : Sample.failing(each, query == ofSubjects && !isUnresolved))
        .toList();
  }

  /** Returns the processes of an open retest if any still runs, or else all that can stand in. */
  private static List<Observed> subjects(Round round) {
    Retest retest = round.openRetest();
    boolean isWithdrawn = retest != null && retest.phase() == Phase.WITHDRAWN;
    List<Observed> all =
        round.cohort().processes().stream()
            .filter(each ->
                isWithdrawn
                    ? each.standing() == Standing.OTHER
                        || (each.runsChange() && !round.rules().othersKeepChange())
                    : each.runsChange() && !each.member().exposure().hasNewerChange())
            .toList();
    List<Observed> own = all.stream().filter(round::isRetested).toList();
    // The processes that await a restart would dilute the errors of those that use all of the
    // change.
    List<Observed> users = all.stream().filter(Observed::usesChange).toList();
    return !own.isEmpty() ? own : users.isEmpty() || isWithdrawn ? all : users;
  }

  /** Returns some processes on the published configuration, or any that could not give it up. */
  private static List<Observed> others(Round round, List<Observed> subjects) {
    Set<String> taken = subjects.stream().map(Observed::client).collect(Collectors.toSet());
    boolean usesAll = round.cohort().has(Standing.TRYING);
    boolean wantsChange = round.rules().othersKeepChange() || subjects.isEmpty();
    return round.cohort().processes().stream()
        .filter(each ->
            wantsChange
                ? (usesAll ? each.usesChange() : each.runsChange())
                : each.standing() == Standing.OTHER)
        .filter(each -> !taken.contains(each.client()))
        .limit(OTHERS_MAX)
        .toList();
  }

  private @Nullable Objection objection(Round round, @Nullable Answer answer, boolean isOlder) {

    if (answer == null || !answer.isFinal() || omitsSuspect(round, answer)) {
      return Objection.Kind.PENDING.because(ReasonKind.METRIC_PENDING.of(round.name()));
    } else if (!isOlder && !Double.isNaN(answer.value())) {
      return null;
    }
    String error = answer.error();
    Reason latest =
        error != null
            ? ReasonKind.METRIC_FAILS.of(round.name(), error)
            : (isOlder ? ReasonKind.METRIC_WAS_HIGH : ReasonKind.METRIC_EMPTY).of(round.name());
    if (!latest.equals(problem.without(ReasonKind.METRIC_QUERY))) {
      problem = latest.and(ReasonKind.METRIC_QUERY.of(answer.query()));
    }
    Objection.Kind withoutError = isOlder ? Objection.Kind.MISSING : Objection.Kind.UNTRIED;
    return new Objection(error != null ? Objection.Kind.UNAVAILABLE : withoutError, problem);
  }

  /** A process that has just got a published change back is measured only a window later. */
  private boolean omitsSuspect(Round round, Answer answer) {
    List<String> suspects =
        retest == null || !round.rules().othersKeepChange() ? List.of() : retest.clients();
    return round.openRetest() == null
        && subjects(round).stream()
            .map(Observed::client)
            .anyMatch(client -> suspects.contains(client) && !answer.clients().contains(client));
  }

  private static String number(double value) {
    return Double.isFinite(value)
        ? new BigDecimal(value, new MathContext(4)).stripTrailingZeros().toPlainString()
        : "infinite";
  }
}
