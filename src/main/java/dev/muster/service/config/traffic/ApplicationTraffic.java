package dev.muster.service.config.traffic;

import dev.muster.config.traffic.Chart;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.RequestCounts;
import dev.muster.config.traffic.Traffic;
import dev.muster.config.traffic.TrafficLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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

    private static @Nullable TrafficFigures figures(
        Chart.Step step, @Nullable RequestCounts counts) {
      return counts == null
          ? null
          : TrafficFigures.of(counts, step.isComplete() ? TrafficLimits.STEP_MILLIS : null);
    }
  }

  public record ProcessTraffic(String client, long seconds, TrafficFigures figures) {
    /** Sums up the last minute of a history, as far as the process had its latest configuration. */
    static ProcessTraffic of(String client, List<Interval> history) {
      Interval last = history.get(history.size() - 1);
      RequestCounts counts = RequestCounts.NONE;
      long millis = 0;
      for (Interval each : history) {
        if (each.appliedMillis() == last.appliedMillis()
            && each.toMillis() > last.toMillis() - RECENT_MILLIS) {
          counts = counts.plus(each.counts());
          millis += each.toMillis() - each.fromMillis();
        }
      }
      return new ProcessTraffic(client, (millis + 999) / 1_000, TrafficFigures.of(counts, millis));
    }
  }

  /** Describes an application, and those of the clients that are not silent. */
  public static ApplicationTraffic of(Traffic traffic, Traffic.Key key, List<String> clients) {
    List<ProcessTraffic> processes = new ArrayList<>();
    for (String client : clients) {
      List<Interval> history = traffic.of(key.namespace(), key.application(), client);
      if (traffic.isCurrent(history)) {
        processes.add(ProcessTraffic.of(client, history));
      }
    }
    return new ApplicationTraffic(
        TrafficLimits.STEP_MILLIS / 1_000,
        traffic.chart(key).stream().map(TrafficPoint::of).toList(),
        processes);
  }
}
