package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.signal.CountRound.Role;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.controller.signal.Measurement.Sample;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes a {@link CountJudge} a signal of a trial. */
record CountSignal(CountJudge<?, ?> judge, ClusterClock clock) implements Signal {

  @Override
  public Retest.Cause cause() {
    return judge.cause();
  }

  @Override
  public @Nullable String baseline() {
    return judge.baseline();
  }

  @Override
  public void restore(@Nullable String stored) {
    judge.restore(stored);
  }

  @Override
  public @Nullable Measurement measure(Round round) {
    if (!round.trial().judgesRequests()) {
      return null;
    }
    CountJudge.Result result = judge.judge(counts(round, clock));
    List<Sample> samples = new ArrayList<>();
    for (Observed process : round.cohort().processes()) {
      Long wellMillis = result.wellMillis().get(process.client());
      if (result.failures().containsKey(process.client())) {
        samples.add(Sample.failing(process, true));
      } else if (wellMillis != null) {
        samples.add(Sample.well(process, wellMillis));
      }
    }
    Function<List<Observed>, Reason> failure =
        failing -> result.failures().getOrDefault(failing.get(0).client(), Reason.NONE);
    CountJudge.Basis basis = result.basis();
    return new Measurement(
        samples,
        0,
        result.objection(),
        new Wording(failure, failure, basis.words(), basis.requests(), basis.omitted()));
  }

  /** Translates a round of a trial for the judges, which know no trial. */
  static CountRound counts(Round round, ClusterClock clock) {
    Map<String, Observed> observed = new HashMap<>();
    round.cohort().processes().forEach(each -> observed.put(each.client(), each));
    Cohort cohort = round.cohort().cohort();
    Retest retest = round.openRetest();
    List<String> broken = round.trial().restarts().broken(cohort);
    return new CountRound(
        round.trial().namespace(),
        cohort,
        round.members().stream()
            .map(each -> subject(each, observed.get(each.client()), broken))
            .toList(),
        round.trial().sinceMillis(),
        round.members().stream()
            .filter(each -> each.isCanary() && each.use() != Use.NONE)
            .mapToLong(each -> each.exposure().millis())
            .reduce(-1, Math::max),
        retest == null ? null : retesting(round, retest),
        round.isDue(),
        () -> round.trial().restarts().warmsUpOthers(cohort, clock::ageMillis),
        round.elapsedMillis());
  }

  private static Subject subject(Member member, @Nullable Observed process, List<String> broken) {
    return new Subject(
        member.run(),
        process == null ? Role.NONE : role(process),
        member.exposure().millis(),
        process == null ? 0 : process.wellMillis(),
        member.exposure().startMillis() != null,
        member.origin() == Member.Origin.PUBLISHED && !broken.contains(member.client()));
  }

  private static Role role(Observed process) {
    if (process.runsChange()) {
      return process.usesChange() ? Role.USER : Role.PARTIAL_USER;
    } else if (process.isWell()) {
      return process.hasChange() ? Role.SELECTED : Role.PEER;
    }
    return Role.NONE;
  }

  private static CountRound.Retesting retesting(Round round, Retest retest) {
    List<Observed> processes = round.cohort().processes();
    return new CountRound.Retesting(
        retest,
        round.cohort().phaseMillis(),
        processes.stream()
            .filter(each -> each.member().keepsChange())
            .map(Observed::client)
            .collect(Collectors.toSet()),
        processes.stream()
            .noneMatch(each ->
                each.hasChange()
                    || (round.isRetested(each) && each.member().exposure().awaitsRestart())),
        processes.stream()
            .mapToLong(each -> each.member().exposure().publishedAgeMillis())
            .reduce(Long.MAX_VALUE, Math::min));
  }
}
