package dev.muster.supervision.controller;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.EvidenceReader;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Member.Condition;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.run.Failure;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a rollout's clients have made of its canary, as any node can tell from the state.
 *
 * @param applications sorted by name
 * @param untried the affected applications in which no process uses the canary with some profile
 * @param wasTried whether a process uses the canary, and no application is untried
 */
public record CanaryProgress(
    List<ApplicationProgress> applications, SortedSet<String> untried, boolean wasTried) {

  /**
   * One application's part in a rollout.
   *
   * @param items the changed items that it is known to read
   * @param clients what each has made of the canary, if it still runs or has rejected it
   * @param healthy how many healthy instances have received the canary, and not rejected it
   * @param unhealthy how many instances have received it, then turned critical and stayed so
   * @param processes how many run
   * @param using how many of them use all of the change, even if it has been taken from them
   * @param restart the processes that a person must restart to use the change or, once it has been
   *     taken from them, to stop using it
   * @param restarting those that still use it after a halt, and that Muster restarts
   */
  public record ApplicationProgress(
      String name,
      Set<String> items,
      Map<String, Use> clients,
      int instances,
      int healthy,
      int unhealthy,
      int processes,
      int using,
      List<String> restart,
      List<String> restarting) {
    public int count(Predicate<Use> filter) {
      return (int) clients.values().stream().filter(filter).count();
    }
  }

  /** Reads every process and every delivery record of the canary, so it can be slow. */
  public static CanaryProgress of(
      State state, ChangeRollout rollout, RegisteredInstance.Decoder registry, ClusterClock clock) {
    return read(state, rollout, registry, clock::ageMillis);
  }

  private static CanaryProgress read(
      State state,
      ChangeRollout rollout,
      RegisteredInstance.Decoder registry,
      LongUnaryOperator ageMillis) {
    Trial trial = Trial.of(state, rollout);
    Evidence evidence =
        new EvidenceReader(state, trial, new CanaryPolicy(trial), registry, ageMillis).read();

    List<Member> ofSeveral = new ArrayList<>();
    var runs = new Runs(state, rollout.namespace(), registry);
    SortedMap<String, List<Member>> members = new TreeMap<>();
    evidence.applications().keySet().forEach(name -> members.put(name, new ArrayList<>()));
    Set<Cohort> tried = new HashSet<>();
    for (Member member : evidence.members()) {
      if (readsFilesOfSeveral(member, evidence)) {
        ofSeveral.add(member);
      } else {
        members
            .computeIfAbsent(member.cohort().application(), first -> new ArrayList<>())
            .add(member);
      }
      if (member.usesChange()) {
        tried.add(member.cohort());
      }
    }
    List<ApplicationProgress> applications = new ArrayList<>();
    members.forEach((name, own) -> {
      Set<String> items =
          new TreeSet<>(evidence.applications().getOrDefault(name, new TreeSet<>()));
      Map<String, Use> clients = new TreeMap<>();
      ofSeveral.forEach(member -> addUse(clients, member.run(), trial.revisionsOf(items)));
      for (Member member : own) {
        items.addAll(member.items());
        addUse(clients, member.run(), trial.revisionsOf(member.items()));
      }
      List<Member> running = own.stream().filter(CanaryProgress::isRunning).toList();
      Predicate<Member> isManaged = trial.restarts()::manages;
      applications.add(
          new ApplicationProgress(
              name,
              items,
              clients,
              runs.instanceCount(name),
              canaries(own.stream().filter(each -> each.use() != Use.REJECTED), Condition.HEALTHY),
              canaries(own.stream(), Condition.CRITICAL),
              running.size(),
              (int) running.stream().filter(each -> each.isCanary() && each.usesChange()).count(),
              names(running, isManaged.negate().and(each -> needsRestart(each, rollout))),
              names(
                  running,
                  isManaged.and(each -> each.keepsChange() && rollout.first().isHalted()))));
    });
    SortedSet<String> untried = evidence.untried(tried);
    return new CanaryProgress(applications, untried, !tried.isEmpty() && untried.isEmpty());
  }

  private static void addUse(Map<String, Use> clients, Run run, Map<String, Long> revisions) {
    run.countedUse(revisions).ifPresent(use -> clients.put(run.client(), use));
  }

  /** A start that has not shown a sign of life may have crashed, and been replaced already. */
  private static boolean isRunning(Member member) {
    return member.run().isAlive()
        && (member.condition() != Condition.UNREPORTED || member.ranBefore());
  }

  private static List<String> names(List<Member> members, Predicate<Member> filter) {
    return members.stream().filter(filter).map(Member::name).sorted().toList();
  }

  /** A client that names no application is listed under the owner of each file that it has got. */
  private static boolean readsFilesOfSeveral(Member member, Evidence evidence) {
    return member.cohort().application().equals(Cohort.UNKNOWN_APPLICATION)
        && member.items().stream()
            .allMatch(item ->
                evidence.applications().values().stream().filter(own -> own.contains(item)).count()
                    == 1);
  }

  /**
   * A canary that keeps the change may yet recover, so it is named only once the rollout gives up.
   */
  private static boolean needsRestart(Member member, ChangeRollout rollout) {
    if (member.keepsChange()) {
      return rollout.first().isHalted() || rollout.plan().has(RolloutCondition.START_WITHOUT);
    }
    return member.isCanary()
        && member.use() == Use.NEEDS_RESTART
        && member.exposure().restart() == Member.Restart.APPLIES_LATEST;
  }

  private static int canaries(Stream<Member> members, Condition condition) {
    return members
        .filter(each -> each.use() != Use.NONE && each.condition() == condition)
        .mapToInt(each -> each.run().health().instanceCount())
        .sum();
  }

  /** Returns the failures that clients have reported, by item and client. */
  public static List<Failure> failures(State state, ChangeRollout rollout) {
    return Runs.failures(state, rollout.namespace(), Trial.of(state, rollout).revisions());
  }

  /** Returns {@link #wasTried} as the test that a promotion takes. */
  public static BiPredicate<State, ChangeRollout> trialCheck(RegisteredInstance.Decoder registry) {
    return (state, rollout) -> read(state, rollout, registry, state::ageMillis).wasTried;
  }
}
