package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_SIZE_MIN;

import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceRecord.Condition;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What has happened to one service since its record was written, and the write that stores it. */
final class ServiceUpdate {
  private final Path service;
  private final Timeline happened = new Timeline(List.of(), List.of());
  private ExpectedSize crashed = ExpectedSize.NONE_MISSING;

  /** Whether an instance has begun to serve, which ends an outage even if it has gone again. */
  private boolean hasServed;

  /** When an instance was last lost, or null if another one has begun to serve since. */
  private @Nullable Long lossMillis;

  /**
   * The revisions of the first and the last change, or 0 if the service is only looked at again.
   */
  long firstRevision;

  private long lastRevision;

  /**
   * The result of comparing a service with its record.
   *
   * @param isWaiting whether too few instances serve, and the record will change if that lasts
   * @param changes empty if the record is up to date
   */
  record Plan(boolean isWaiting, List<Change> changes) {}

  ServiceUpdate(Path service) {
    this.service = service;
  }

  void onChanged(long revision) {
    firstRevision = firstRevision == 0 ? revision : firstRevision;
    lastRevision = revision;
  }

  void add(HistoryEntry entry) {
    happened.add(entry);
    if (entry.beginsServing()) {
      hasServed = true;
      lossMillis = null;
    }
  }

  /** Reports that an instance has stopped serving although nobody has ended it on purpose. */
  void onLost(long atMillis) {
    lossMillis = atMillis;
  }

  void add(ExpectedSize.Missing instance) {
    crashed = crashed.plus(instance);
  }

  /**
   * Plans the write.
   *
   * @param hasLasted whether too few instances have been serving for long enough to count
   * @param bytesMax the service's share of the space for histories
   */
  Plan plan(State state, ClusterClock clock, boolean hasLasted, int bytesMax) {
    ServiceRecord stored = ServiceRecord.of(state, service);
    Condition was = ServiceRecord.conditionOf(state, service);

    Node node = state.tree().find(service);
    TrafficCounts counts = TrafficCounts.of(node);
    var timeline = new Timeline(stored.entries(), stored.samples());
    ExpectedSize size = stored.size();
    happened.entries.forEach(timeline::add);
    for (ExpectedSize.Missing each : crashed.missing()) {
      size = size.plus(each);
    }
    var counted = size.count(node, state, clock);
    boolean isBelowHalf =
        counted.expected() >= DEGRADED_SIZE_MIN && 2 * counts.serving() < counted.expected();
    boolean isDegraded = isBelowHalf && (hasLasted || was.degraded() != null);
    String share = counts.serving() + " of " + counted.expected();

    List<Change> changes = new ArrayList<>();
    if (isDegraded != (was.degraded() != null)) {
      String type = isDegraded ? HistoryEntry.DEGRADED : HistoryEntry.RESTORED;
      timeline.add(HistoryEntry.ofService(clock.millis(), type, share + " serving", ""));
      changes.addAll(Outbox.emit(state, event(isDegraded, counts.serving(), counted.expected())));
    }
    if (!timeline.entries.isEmpty()) {
      timeline.add(
          new ServiceRecord.ServiceSample(clock.millis(), counts.serving(), counted.expected()));
    }
    Long lostMillis = counts.isDown() ? lostMillis(was, counted, hasLasted, timeline, clock) : null;
    var condition =
        new Condition(lostMillis, isDegraded ? share : null, !counted.next().missing().isEmpty());
    timeline.forget(atMillis -> clock.ageMillis(atMillis) > HistoryLimits.RETENTION_MILLIS);
    timeline.fit(bytesMax);
    boolean isSame =
        timeline.entries.equals(stored.entries())
            && timeline.samples.equals(stored.samples())
            && counted.next().equals(stored.size());
    if (!isSame || !condition.equals(was)) {
      var record =
          new ServiceRecord(
              Math.max(lastRevision, stored.revision()),
              counted.next(),
              timeline.entries,
              timeline.samples);
      changes.addAll(record.store(service, condition, was));
    }
    boolean mayGoDown = counts.isDown() && hasFailing(counted) && was.lostMillis() == null;
    return new Plan(mayGoDown || (isBelowHalf && was.degraded() == null), changes);
  }

  /**
   * Returns when a service without a serving instance went down, or null if it has been ended on
   * purpose so far. A failing instance counts only after a while, because a process may report a
   * failure while it shuts down.
   */
  private @Nullable Long lostMillis(
      Condition was,
      ExpectedSize.Counted counted,
      boolean hasLasted,
      Timeline timeline,
      ClusterClock clock) {
    if (was.lostMillis() != null && !hasServed) {
      return was.lostMillis();
    }
    if (lossMillis == null && counted.silent() == 0 && !(hasLasted && hasFailing(counted))) {
      return null;
    }
    Outage outage = Outage.of(timeline.entries, timeline.samples);
    if (outage == null) {
      return lossMillis != null ? lossMillis : clock.millis();
    }
    // A crash is noticed only when its lease expires.
    return outage.losses().getFirst().isSilence() && counted.lastHeardMillis() > 0
        ? Math.min(outage.sinceMillis(), counted.lastHeardMillis())
        : outage.sinceMillis();
  }

  /** Returns whether a service without a serving instance has registered ones that should serve. */
  private static boolean hasFailing(ExpectedSize.Counted counted) {
    return counted.expected() > counted.next().missingCount();
  }

  private Notification event(boolean isDegraded, int serving, int expected) {
    return new Notification(
        isDegraded ? EventType.SERVICE_DEGRADED : EventType.SERVICE_RESTORED,
        service.segment(1),
        "The service %s is %s: %d of %d expected instances are serving"
            .formatted(
                service.name(), isDegraded ? "degraded" : "no longer degraded", serving, expected),
        Map.of("service", service.name(), "serving", serving, "expected", expected));
  }
}
