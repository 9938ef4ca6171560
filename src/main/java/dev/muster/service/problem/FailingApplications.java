package dev.muster.service.problem;

import dev.muster.config.history.RecentChanges;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.traffic.Chart;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.RequestCounts;
import dev.muster.supervision.traffic.Stretch;
import dev.muster.supervision.traffic.Totals;
import dev.muster.supervision.traffic.Traffic;
import dev.muster.supervision.traffic.TrafficLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the applications whose requests began to fail soon after any change in their namespace,
 * such as one to a caller. Muster has no call graph, so it names the changes and blames none. Not
 * thread-safe.
 */
final class FailingApplications {
  private final Traffic traffic;
  private final ClusterClock clock;
  private List<Finding> found = List.of();
  private long nextSearchMillis = Long.MIN_VALUE;

  /** Failures that still last, and the start of the chart's step in which they began. */
  private record Failing(Regression regression, long sinceMillis) {}

  FailingApplications(Traffic traffic, ClusterClock clock) {
    this.traffic = traffic;
    this.clock = clock;
  }

  /** Returns a notice for each such application, unless a change of its own is suspected. */
  List<Finding> find(State state, Uptakes uptakes, Set<Traffic.Key> suspected) {
    if (clock.monotonicMillis() >= nextSearchMillis) {
      found = search(state, uptakes);
      nextSearchMillis = clock.monotonicMillis() + TrafficLimits.STEP_MILLIS;
    }
    return found.stream()
        .filter(each -> !suspected.contains(new Traffic.Key(each.namespace(), each.subject())))
        .toList();
  }

  private List<Finding> search(State state, Uptakes uptakes) {
    List<Finding> notices = new ArrayList<>();
    Map<String, List<RecentChanges.Change>> published = new HashMap<>();
    for (Traffic.Key key : traffic.reconfiguredWithin(Long.MAX_VALUE)) {
      if (!traffic.mayHaveErrors(key)) {
        continue;
      }
      var releases =
          published.computeIfAbsent(key.namespace(), name -> uptakes.recent(state, name).changes());
      List<ChangeRollout> rollouts = ChangeRollout.list(state, key.namespace());
      Failing failing = releases.isEmpty() && rollouts.isEmpty() ? null : failing(steps(key));
      if (failing == null) {
        continue;
      }
      List<String> items = changedItems(state, rollouts, releases, failing.sinceMillis);
      if (!items.isEmpty()) {
        notices.add(
            ProblemKind.APPLICATION_FAILING
                .at(key.namespace(), key.application(), describe(failing))
                .ofChange(items, 0)
                .with(
                    Clues.ofFailure(
                        failing.sinceMillis, failing.sinceMillis + TrafficLimits.STEP_MILLIS)));
      }
    }
    return notices;
  }

  /** Returns an application's chart without the processes that a trial of its own judges. */
  private List<Interval> steps(Traffic.Key key) {
    List<Interval> steps = new ArrayList<>();
    for (Chart.Step step : traffic.chart(key)) {
      Totals totals = step.withChange() == null ? step.total() : step.withoutChange();
      if (totals != null && totals.requests().all() > 0) {
        RequestCounts counts = totals.requests();
        // Latency is left out, because every new process is slow.
        var errors =
            new RequestCounts(
                counts.all(),
                counts.serverErrors(),
                counts.clientErrors(),
                RequestCounts.NONE.slower());
        steps.add(
            new Interval(
                0, 0, step.fromMillis(), step.fromMillis() + TrafficLimits.STEP_MILLIS, errors));
      }
    }
    return steps;
  }

  /** Goes back through the steady stretches until one is clearly better than the latest. */
  private @Nullable Failing failing(List<Interval> steps) {
    if (!traffic.isCurrent(steps)) {
      return null;
    }
    Stretch latest = Stretch.latest(steps);
    for (Stretch later = latest; later.fromMillis() > steps.get(0).fromMillis(); ) {
      long sinceMillis = later.fromMillis();
      Stretch earlier =
          Stretch.latest(steps.stream().filter(each -> each.fromMillis() < sinceMillis).toList());
      Regression regression = Regression.find(earlier.counts(), latest.counts());
      if (regression != null) {
        return new Failing(regression, sinceMillis);
      }
      later = earlier;
    }
    return null;
  }

  /** Returns the items whose changes may have reached a process shortly before a step ended. */
  private static List<String> changedItems(
      State state,
      List<ChangeRollout> rollouts,
      List<RecentChanges.Change> releases,
      long stepMillis) {
    long endMillis = stepMillis + TrafficLimits.STEP_MILLIS;
    Stream<String> canaries =
        rollouts.stream()
            .filter(each ->
                !each.first().isHalted() && each.first().node().stat().createdMillis() < endMillis)
            .flatMap(each -> each.itemNames().stream());
    Stream<String> published =
        releases.stream()
            .filter(each -> each.release().millis() > stepMillis - Clues.LEAD_MILLIS)
            .filter(each -> each.release().millis() < endMillis || Uptakes.hadCanary(state, each))
            .map(RecentChanges.Change::item);
    return Stream.concat(canaries, published).distinct().toList();
  }

  private static String describe(Failing failing) {
    Regression regression = failing.regression;
    boolean isServer = regression.kind() == Regression.Kind.SERVER_ERRORS;
    Function<RequestCounts, Long> percent =
        counts ->
            Math.round(
                100.0 * (isServer ? counts.serverErrors() : counts.clientErrors()) / counts.all());
    return "%d%% get a %s status, against %d%% before %s"
        .formatted(
            percent.apply(regression.after()),
            isServer ? "5xx" : "4xx",
            percent.apply(regression.before()),
            Instant.ofEpochMilli(failing.sinceMillis));
  }
}
