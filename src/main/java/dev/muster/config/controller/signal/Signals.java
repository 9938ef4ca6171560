package dev.muster.config.controller.signal;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.evidence.Member;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.RequestCounts;
import dev.muster.config.traffic.RequestHistory;
import dev.muster.config.traffic.Stretch;
import dev.muster.store.replicated.ClusterClock;
import java.util.List;

/** Creates the signals, from the sources that they need besides the replicated state. */
public record Signals(MetricSource metrics, RequestHistory requests, ClusterClock clock) {
  /** The latest time whose requests show whether a process serves. */
  private static final long RECENT_MILLIS = 30_000;

  private static final int FAILURES_MIN = 5;

  /** Returns the signals for one cohort. If several raise a suspicion, the first one counts. */
  public List<Signal> create() {
    return List.of(
        new HealthSignal(),
        new CrashSignal(),
        new StartSignal(),
        new ExitSignal(),
        new RequestSignal(requests, clock),
        new SourceSignal(requests, clock),
        new MetricSignal(metrics));
  }

  /** Returns the signals that judge what a process counts. */
  public List<Signal> ofCounts() {
    return List.of(new RequestSignal(requests, clock), new SourceSignal(requests, clock));
  }

  /**
   * Returns whether most of a process's latest requests have failed, even if that is nothing new.
   */
  public boolean failsMost(String namespace, String application, String client) {
    RequestCounts recent = recent(namespace, application, client);
    return recent.serverErrors() >= FAILURES_MIN && 2 * recent.serverErrors() > recent.all();
  }

  /**
   * Returns whether a quarter of a process's latest requests have failed or hang. Without its
   * database, a pool may fail one request a second and block the others.
   */
  public boolean failsOrHangs(String namespace, String application, String client) {
    RequestCounts recent = recent(namespace, application, client);
    long failures =
        Math.max(recent.serverErrors(), recent.slower().get(recent.slower().size() - 1));
    return failures >= FAILURES_MIN && 4 * failures > recent.all();
  }

  private RequestCounts recent(String namespace, String application, String client) {
    return Stretch.sum(
        requests.of(namespace, application, client).stream()
            .filter(each -> clock.ageMillis(each.toMillis()) <= RECENT_MILLIS)
            .toList());
  }

  /** Returns a number that grows when a process restarts under its name, or 0 if unknown. */
  public long run(String namespace, Member member) {
    if (member.isRegistered()) {
      return 1 + member.instances().stream().mapToLong(RegisteredInstance::restarts).sum();
    }
    List<Interval> history =
        member.isCanary()
            ? requests.of(namespace, member.cohort().application(), member.client())
            : List.of();
    return history.isEmpty() ? 0 : history.get(history.size() - 1).startedMillis();
  }
}
