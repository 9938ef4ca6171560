package dev.muster.discovery.history;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Works out how many instances a service should have: the registered ones that have served and that
 * nobody has taken out, and those that have crashed and that no new one has replaced.
 *
 * <p>An instance replaces one that fell silent before it registered, and only one. For example, a
 * and b crash, and c starts in place of a. The size is 2 while a and b are still registered, and
 * stays 2 for an hour after their removal, or until another instance has replaced b.
 *
 * @param missing the crashed instances that have been removed, the longest silent first
 * @param replacementsAfter only instances created after this revision can still replace one
 */
public record ExpectedSize(List<Missing> missing, long replacementsAfter) {
  static final ExpectedSize NONE_MISSING = new ExpectedSize(List.of(), 0);

  private static final int GROUPS_MAX = 16;

  /** A pod that is found unready this soon after it has registered has never been ready. */
  private static final long READINESS_DELAY_MILLIS = 5_000;

  /** Some instances that fell silent at about the same time. */
  record Missing(long silentSinceMillis, int count) {}

  /**
   * The size now, and what must be stored to work it out the next time.
   *
   * @param silent the registered instances that have served, and whose leases have expired
   * @param lastHeardMillis when the last of those and of the removed ones fell silent, or 0
   */
  public record Counted(int expected, int silent, long lastHeardMillis, ExpectedSize next) {}

  int missingCount() {
    return missing.stream().mapToInt(Missing::count).sum();
  }

  /** Returns this with one more crashed instance. */
  ExpectedSize plus(Missing crashed) {
    List<Missing> all = new ArrayList<>(missing);
    all.add(crashed);
    all.sort(Comparator.comparingLong(Missing::silentSinceMillis));
    if (all.size() > GROUPS_MAX) {
      int closest = 1;
      for (int i = 2; i < all.size(); i++) {
        closest = gapMillis(all, i) < gapMillis(all, closest) ? i : closest;
      }
      int count = all.remove(closest).count + all.get(closest - 1).count;
      all.set(closest - 1, new Missing(all.get(closest - 1).silentSinceMillis, count));
    }
    return new ExpectedSize(all, replacementsAfter);
  }

  private static long gapMillis(List<Missing> sorted, int later) {
    return sorted.get(later).silentSinceMillis - sorted.get(later - 1).silentSinceMillis;
  }

  /** Counts the instances of a service's node, which is null if the service does not exist. */
  public Counted count(@Nullable Node service, State state, ClusterClock clock) {
    var replacements =
        new PriorityQueue<Node>(Comparator.comparingLong(node -> node.stat().createdRevision()));
    List<Long> silentSince = new ArrayList<>();
    int expected = 0;
    if (service != null) {
      ServiceSettings settings = ServiceSettings.of(service);
      for (var each : Failover.OWN.instances(service).entrySet()) {
        Node node = each.getValue();
        if (!isExpected(node, TrafficStatus.of(settings, each.getKey(), node))) {
          continue;
        }
        expected++;
        if (InstanceStatus.of(node).isLeaseExpired()) {
          silentSince.add(
              silentSinceMillis(node, InstanceLifetime.sessionOf(node, state), clock.millis()));
        } else if (node.stat().createdRevision() > replacementsAfter) {
          replacements.add(node);
        }
      }
    }
    List<Missing> left = new ArrayList<>();
    long usedRevision = replacementsAfter;
    for (Missing group : missing) {
      int count =
          clock.ageMillis(group.silentSinceMillis) < HistoryLimits.MISSING_MILLIS ? group.count : 0;
      for (Node used;
          count > 0 && (used = take(replacements, group.silentSinceMillis)) != null;
          count--) {
        usedRevision = used.stat().createdRevision();
      }
      if (count > 0) {
        left.add(new Missing(group.silentSinceMillis, count));
        expected += count;
      }
    }
    // These may still return, so their replacements are not used up.
    silentSince.sort(null);
    for (long sinceMillis : silentSince) {
      expected -= take(replacements, sinceMillis) == null ? 0 : 1;
    }
    long lastHeardMillis =
        Math.max(
            silentSince.isEmpty() ? 0 : silentSince.getLast(),
            missing.isEmpty() ? 0 : missing.getLast().silentSinceMillis);
    return new Counted(
        expected, silentSince.size(), lastHeardMillis, new ExpectedSize(left, usedRevision));
  }

  /** Removes and returns the oldest instance that has registered after a time, or null. */
  private static @Nullable Node take(PriorityQueue<Node> oldestFirst, long afterMillis) {
    Node next = oldestFirst.poll();
    while (next != null && next.stat().createdMillis() <= afterMillis) {
      next = oldestFirst.poll();
    }
    return next;
  }

  /** Returns whether an instance has served, and nobody has taken it out. */
  static boolean isExpected(Node instance, TrafficStatus traffic) {
    if (traffic.isServing()) {
      return true;
    }
    InstanceStatus status = InstanceStatus.of(instance);
    boolean isUnready = InstanceStatus.NOT_READY.equals(status.maintenance());
    boolean wasReady =
        instance.stat().modifiedMillis() - instance.stat().createdMillis() > READINESS_DELAY_MILLIS;
    // Nacos's flag sets the weight to 0, but is a failure.
    boolean isStandby = traffic.has(Reason.WEIGHT) && !traffic.has(Reason.UNHEALTHY);
    return !(isUnready && wasReady ? traffic.ignoring(Reason.MAINTENANCE) : traffic).isWithdrawn()
        && !isStandby
        && !hasNeverPassed(instance, status.history());
  }

  /** Returns whether an instance's host is in maintenance, and it would be expected otherwise. */
  static boolean isExpectedAfterMaintenance(Node instance, TrafficStatus traffic) {
    String reason = InstanceStatus.of(instance).maintenance();
    // A process drains itself when its host shuts down.
    return reason != null
        && !reason.equals(InstanceStatus.stopping(instance))
        && isExpected(instance, traffic.ignoring(Reason.MAINTENANCE).ignoring(Reason.DRAINED));
  }

  /**
   * An instance that registers unhealthy has that as its first change, from before its creation.
   */
  private static boolean hasNeverPassed(Node instance, List<InstanceStatus.HealthChange> changes) {
    return !changes.isEmpty()
        && (changes.get(0).atMillis() <= instance.stat().createdMillis()
            || changes.get(0).reason().equals(InstanceStatus.NOT_CHECKED))
        && changes.stream().noneMatch(change -> change.health() == Health.PASSING);
  }

  /**
   * Returns when a crashed instance was last known to run.
   *
   * @param session its session, or null if it has none or that is unknown
   */
  static long silentSinceMillis(Node instance, @Nullable Session session, long nowMillis) {
    long failedMillis =
        InstanceStatus.of(instance).components().values().stream()
            .filter(component -> component.health() == Health.CRITICAL)
            .mapToLong(InstanceStatus.Component::sinceMillis)
            .max()
            .orElse(nowMillis);
    return Math.max(
        instance.stat().createdMillis(),
        failedMillis - (session == null ? 0 : session.ttlMillis()));
  }
}
