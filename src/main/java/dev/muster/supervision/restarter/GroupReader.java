package dev.muster.supervision.restarter;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update;
import dev.muster.config.rollout.Cohort;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Runs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups the runs of the applications that have opted in by application and profile. Use it on a
 * worker, and for one state only.
 */
public final class GroupReader {
  private final Restarts restarts;
  private final Runs runs;
  private final Needs needs;

  /**
   * The runs of one application and profile, including those that have recently ended.
   *
   * @param values the {@linkplain Needs#values digest} of each item that a restart is needed for,
   *     or that the latest permits were granted for
   * @param isInTrial whether one of those items has a rollout that judges its canaries
   * @param isUndo whether the latest change of each of them is an undo, with or without a rollout
   * @param overriding the clients that override a key that those changes edit, unless all do
   */
  record Reading(
      List<Uptake> uptakes,
      SortedMap<String, String> values,
      boolean isInTrial,
      boolean isUndo,
      Set<String> overriding) {

    boolean isSettled() {
      return uptakes.stream()
          .allMatch(each -> each.run().isEnded() || each.result() == Uptake.Result.CURRENT);
    }

    /** Returns the most urgent need of a living process, or null. */
    @Nullable Need urgent() {
      return uptakes.stream()
          .filter(each -> each.run().isAlive())
          .flatMap(each -> Stream.ofNullable(each.need()))
          .min(Need.ORDER)
          .orElse(null);
    }

    boolean hasConsents() {
      return uptakes.stream().anyMatch(each -> each.run().consent() != null);
    }
  }

  public GroupReader(Restarts restarts, Runs runs) {
    this.restarts = restarts;
    this.runs = runs;
    this.needs = new Needs(restarts, runs);
  }

  /** Returns an application's groups that have a consent or a record. */
  SortedMap<Cohort, Reading> read(String application) {
    Map<Cohort, List<Uptake>> groups = new HashMap<>();
    restarts.records(application).forEach(each -> groups.put(each.cohort(), new ArrayList<>()));
    for (ClientProcess process : runs.processes().ofApplication(application)) {
      Run run = runs.of(process, application, needs.deletedItems());
      // A laptop is no spare, and neither is a process whose health may be that of another.
      if (run.spec() != null && !process.identity().isReader() && !run.health().isAmbiguous()) {
        Cohort cohort = Cohort.ofProfiles(application, run.spec().profiles(), false);
        groups.computeIfAbsent(cohort, first -> new ArrayList<>()).add(needs.of(cohort, run));
      }
    }
    SortedMap<Cohort, Reading> readings = new TreeMap<>();
    groups.forEach((cohort, uptakes) -> readings.put(cohort, reading(cohort, uptakes)));
    readings
        .entrySet()
        .removeIf(each -> restarts.find(each.getKey()) == null && !each.getValue().hasConsents());
    return readings;
  }

  /**
   * Returns the goal of a recorded group's restarts for a target. It has no values if the group
   * needs another change by now.
   */
  public Update.Goal goal(Cohort cohort, Target target) {
    Reading reading = Objects.requireNonNull(read(cohort.application()).get(cohort));
    Need urgent = reading.urgent();
    boolean isCurrent = urgent == null || urgent.target().revision() == target.revision();
    return new Update.Goal(target, isCurrent ? reading.values() : new TreeMap<>(), true);
  }

  private Reading reading(Cohort cohort, List<Uptake> uptakes) {
    Set<String> items = new HashSet<>();
    for (Uptake each : uptakes) {
      if (each.need() != null && each.run().isAlive()) {
        items.addAll(each.need().items());
      }
    }
    RestartRecord record = restarts.find(cohort);
    Update update = record == null ? null : record.update();
    if (update != null && update.goal() != null) {
      items.addAll(update.goal().values().keySet());
    }
    SortedMap<String, String> values = new TreeMap<>();
    items.forEach(item -> values.put(item, needs.values(cohort, item)));
    Set<String> overriding =
        uptakes.stream()
            .map(Uptake::run)
            .filter(needs.overrides(items)::includes)
            .map(Run::client)
            .collect(Collectors.toSet());
    return new Reading(
        uptakes,
        values,
        items.stream().anyMatch(needs::isInTrial),
        !items.isEmpty() && items.stream().allMatch(needs::isUndo),
        overriding.size() < uptakes.size() ? overriding : Set.of());
  }
}
