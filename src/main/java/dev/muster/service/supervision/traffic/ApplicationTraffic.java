package dev.muster.service.supervision.traffic;

import dev.muster.service.config.rollout.ProcessNames;
import dev.muster.supervision.traffic.Chart;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Source;
import dev.muster.supervision.traffic.SourceCounts;
import dev.muster.supervision.traffic.Totals;
import dev.muster.supervision.traffic.Traffic;
import dev.muster.supervision.traffic.TrafficLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The requests that an application has served in the last hour, and its processes lately. */
public record ApplicationTraffic(
    long stepSeconds, List<TrafficPoint> points, List<ProcessTraffic> processes) {
  private static final long RECENT_MILLIS = 60_000;

  public record TrafficPoint(
      String at,
      @Nullable TrafficFigures total,
      @Nullable TrafficFigures withChange,
      @Nullable TrafficFigures withoutChange) {
    static TrafficPoint of(Chart.Step step) {
      return new TrafficPoint(
          Instant.ofEpochMilli(step.fromMillis()).toString(),
          figures(step, step.total()),
          figures(step, step.withChange()),
          figures(step, step.withoutChange()));
    }

    private static @Nullable TrafficFigures figures(Chart.Step step, @Nullable Totals counts) {
      return counts == null
          ? null
          : TrafficFigures.of(counts, step.isComplete() ? TrafficLimits.STEP_MILLIS : null);
    }
  }

  public record SourceFailures(String kind, String name, long failures, @Nullable Long calls) {
    static SourceFailures of(Source source, SourceCounts.Count count) {
      return source.kind() == Source.Kind.LOG
          ? new SourceFailures("log", source.name(), count.failures(), null)
          : new SourceFailures(
              "call", source.name(), count.failures(), Math.max(count.calls(), count.failures()));
    }

    /** Lists the sources that have failed, with the most failures first. */
    static List<SourceFailures> list(SourceCounts counts) {
      return counts.bySource().entrySet().stream()
          .map(each -> of(each.getKey(), each.getValue()))
          .filter(each -> each.failures > 0)
          .sorted(
              Comparator.comparingLong(SourceFailures::failures)
                  .reversed()
                  .thenComparing(SourceFailures::name))
          .toList();
    }
  }

  public record ProcessTraffic(
      String client,
      @Nullable String instance,
      long seconds,
      TrafficFigures figures,
      @Nullable List<SourceFailures> sources) {
    /** Sums up the last minute of a history, as far as the process had its latest configuration. */
    static ProcessTraffic of(String client, @Nullable String instance, List<Interval> history) {
      Interval last = history.get(history.size() - 1);
      List<Interval> recent =
          history.stream()
              .filter(each -> each.appliedMillis() == last.appliedMillis())
              .filter(each -> each.toMillis() > last.toMillis() - RECENT_MILLIS)
              .toList();
      long millis = recent.stream().mapToLong(each -> each.toMillis() - each.fromMillis()).sum();
      Totals totals = recent.stream().map(Totals::of).reduce(Totals::plus).orElseThrow();
      return new ProcessTraffic(
          client,
          instance,
          (millis + 999) / 1_000,
          TrafficFigures.of(totals, millis),
          recent.stream()
              .map(Interval::sources)
              .filter(Objects::nonNull)
              .reduce(SourceCounts::plus)
              .map(SourceFailures::list)
              .orElse(null));
    }
  }

  /** Describes an application, and those of the clients that are not silent. */
  public static ApplicationTraffic of(
      Traffic traffic, Traffic.Key key, List<String> clients, ProcessNames names) {
    List<ProcessTraffic> processes = new ArrayList<>();
    for (String client : clients) {
      List<Interval> history = traffic.of(key.namespace(), key.application(), client);
      if (traffic.isCurrent(history)) {
        processes.add(ProcessTraffic.of(client, names.instanceOf(client), history));
      }
    }
    return new ApplicationTraffic(
        TrafficLimits.STEP_MILLIS / 1_000,
        traffic.chart(key).stream().map(TrafficPoint::of).toList(),
        processes);
  }
}
