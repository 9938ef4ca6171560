package dev.muster.discovery;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the recently expired instances of a {@link FailureDomain}, and its protection. Valid for
 * one leader term, and not thread-safe.
 *
 * <p>An instance counts for one TTL after its expiry, or for as long as it is protected. Instances
 * that fail together expire at different times, because their last heartbeats were up to a third of
 * the TTL apart.
 */
final class Losses {
  /** How long a count of the domain's instances is reused to rule out a protection. */
  static final long COUNTED_MILLIS = 1_000;

  private final Map<Path, Lapse> recent = new LinkedHashMap<>();

  /** The leases that the protection covers. */
  private final Set<Lapse> kept = new LinkedHashSet<>();

  /** Null while the domain is not protected. */
  private @Nullable Protection protection;

  /**
   * Whether the protection has appeared in the tree. If it then disappears, an operator ended it.
   */
  private boolean stood;

  /** The protection's deadline by the clock of the leader term, because the wall clock can jump. */
  private long endsMillis;

  /** Until when a write of the protection may still commit. */
  private long doubtUntilMillis = Long.MIN_VALUE;

  /** The result of the last count of the domain's instances. */
  private int countedOf;

  private long countedMillis = Long.MIN_VALUE / 2;

  /** Since when the failures have been within the threshold, or negative if they exceed it. */
  private long calmSinceMillis = -1;

  /** Records the expiry of an instance that was serving. */
  void add(Path instance, Lapse lapse) {
    recent.put(instance, lapse);
  }

  /** Forgets an instance whose heartbeats resumed. */
  void remove(Path instance, Lapse lapse) {
    recent.remove(instance, lapse);
    kept.remove(lapse);
  }

  /** Stops protecting a closed session. Its instances still count as recent failures. */
  void gone(Lapse lapse) {
    kept.remove(lapse);
  }

  /** Forgets unprotected failures that are older than their TTL. */
  void prune(long nowMillis) {
    Iterator<Lapse> lapses = recent.values().iterator();
    while (lapses.hasNext()) {
      Lapse lapse = lapses.next();
      if (nowMillis - lapse.atMillis > lapse.ttlMillis && !lapse.isKept()) {
        lapses.remove();
      }
    }
  }

  /** Returns false if a recent count already shows that the failures are within the threshold. */
  boolean isWorthCounting(FailureDomain.Terms terms, long nowMillis) {
    return nowMillis - COUNTED_MILLIS > countedMillis
        || recent.size() > terms.threshold() * countedOf;
  }

  void counted(int of, long nowMillis) {
    countedOf = of;
    countedMillis = nowMillis;
  }

  /** Returns the number of services with recent failures, up to a maximum. */
  int services(int max) {
    return (int) recent.keySet().stream().map(Path::parent).distinct().limit(max).count();
  }

  /** Forgets the instances that have registered again with another session. */
  void forgetReplaced(State state) {
    recent
        .entrySet()
        .removeIf(
            each -> {
              Node node = state.tree().find(each.getKey());
              return node != null && !Lifetime.belongsTo(node, each.getValue().session);
            });
  }

  Set<Path> recent() {
    return recent.keySet();
  }

  /** Returns whether this tracker can be discarded. */
  boolean isIdle(long nowMillis) {
    return recent.isEmpty() && protection == null && nowMillis > doubtUntilMillis;
  }

  @Nullable Protection protection() {
    return protection;
  }

  /**
   * Takes over a protection that an earlier leader stored.
   *
   * @param leftMillis its remaining duration
   */
  void goOn(Protection by, long leftMillis, long nowMillis) {
    protection = by;
    stood = true;
    endsMillis = nowMillis + leftMillis;
  }

  /** Starts a protection, and returns the recently expired leases, which it covers. */
  Set<Lapse> protect(Protection by, long nowMillis) {
    protection = by;
    stood = false;
    endsMillis = nowMillis + by.untilMillis() - by.sinceMillis();
    calmSinceMillis = -1;
    recent.values().stream().filter(lapse -> !lapse.gone).forEach(kept::add);
    return Set.copyOf(kept);
  }

  /** Replaces the protection with one that has newer counts. */
  void grow(Protection grown) {
    protection = grown;
  }

  /** Records that a write of the protection was submitted. */
  void written(long nowMillis) {
    doubtUntilMillis = nowMillis + LeaseVerdicts.DOUBT_MILLIS;
  }

  /** Returns whether the protection has ever been in the tree, given whether it is now. */
  boolean hasStood(boolean stands) {
    stood |= stands;
    return stood;
  }

  /** Returns whether an operator has deleted the protection from the tree. */
  boolean wasEnded(boolean stands) {
    return hasStood(stands) && !stands;
  }

  boolean hasLastedTooLong(long nowMillis) {
    return nowMillis > endsMillis;
  }

  /** Adds a lease to the active protection. */
  void keep(Lapse lapse) {
    kept.add(lapse);
  }

  /**
   * Returns whether the failures have stayed within the threshold for the longest TTL. After an
   * outage, the remaining instances need that long to send a heartbeat.
   */
  boolean isCalm(boolean now, long nowMillis) {
    if (!now) {
      calmSinceMillis = -1;
      return false;
    }
    if (calmSinceMillis < 0) {
      calmSinceMillis = nowMillis;
    }
    long longest = kept.stream().mapToLong(lapse -> lapse.ttlMillis).max().orElse(0);
    return nowMillis - calmSinceMillis >= longest;
  }

  /** Ends the protection, and returns the leases that it covered. */
  Set<Lapse> release() {
    protection = null;
    recent.clear();
    Set<Lapse> released = Set.copyOf(kept);
    kept.clear();
    return released;
  }
}
