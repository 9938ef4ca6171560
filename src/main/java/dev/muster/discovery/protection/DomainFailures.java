package dev.muster.discovery.protection;

import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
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
final class DomainFailures {
  /** How long a cached instance count may be used to rule out a mass failure. */
  static final long COUNT_VALID_MILLIS = 1_000;

  private final Map<Path, ExpiredLease> recent = new LinkedHashMap<>();

  /** The leases that the protection covers. */
  private final Set<ExpiredLease> protectedLeases = new LinkedHashSet<>();

  /** Null while the domain is not protected. */
  private @Nullable Protection protection;

  /**
   * Whether the protection has appeared in the tree. If it then disappears, an operator ended it.
   */
  private boolean wasStored;

  /** The protection's deadline by the clock of the leader term, because the wall clock can jump. */
  private long deadlineMillis;

  /** The last time at which a submitted write of the protection may still commit. */
  private long lateCommitUntilMillis = Long.MIN_VALUE;

  private int countedTotal;

  private long countedMillis = Long.MIN_VALUE / 2;

  /** When the failures fell within the threshold, or negative if they exceed it. */
  private long recoveredSinceMillis = -1;

  /** Records the expiry of an instance that was serving. */
  void add(Path instance, ExpiredLease lease) {
    recent.put(instance, lease);
  }

  /** Forgets an instance whose heartbeats resumed, or that was replaced. */
  void remove(Path instance, ExpiredLease lease) {
    recent.remove(instance, lease);
    protectedLeases.remove(lease);
  }

  /** Stops protecting a closed session. Its instances still count as recent failures. */
  void onClosed(ExpiredLease lease) {
    protectedLeases.remove(lease);
  }

  /** Forgets unprotected failures that are older than their TTL. */
  void prune(long nowMillis) {
    recent
        .values()
        .removeIf(
            lease -> nowMillis - lease.expiredAtMillis > lease.ttlMillis && !lease.isProtected());
  }

  /** Returns false if a recent count already shows that the failures are within the threshold. */
  boolean needsCount(FailureDomain.ProtectionPolicy policy, long nowMillis) {
    return nowMillis - COUNT_VALID_MILLIS > countedMillis
        || recent.size() > policy.threshold() * countedTotal;
  }

  void recordCount(int total, long nowMillis) {
    countedTotal = total;
    countedMillis = nowMillis;
  }

  /** Returns the number of services with recent failures, up to a maximum. */
  int countServices(int max) {
    return (int) recent.keySet().stream().map(Path::parent).distinct().limit(max).count();
  }

  /** Forgets the instances that have registered again with another session. */
  void forgetReplaced(State state) {
    recent
        .entrySet()
        .removeIf(each -> {
          Node node = state.tree().find(each.getKey());
          return node != null && !InstanceLifetime.belongsTo(node, each.getValue().session);
        });
  }

  Set<Path> recent() {
    return recent.keySet();
  }

  boolean isIdle(long nowMillis) {
    return recent.isEmpty() && protection == null && nowMillis > lateCommitUntilMillis;
  }

  @Nullable Protection protection() {
    return protection;
  }

  /** Takes over a protection that an earlier leader stored. */
  void resume(Protection newProtection, long remainingMillis, long nowMillis) {
    protection = newProtection;
    wasStored = true;
    deadlineMillis = nowMillis + remainingMillis;
  }

  /** Starts a protection, and returns the recently expired leases, which it covers. */
  Set<ExpiredLease> protect(Protection newProtection, long nowMillis) {
    protection = newProtection;
    wasStored = false;
    deadlineMillis = nowMillis + newProtection.untilMillis() - newProtection.sinceMillis();
    recoveredSinceMillis = -1;
    recent.values().stream().filter(lease -> !lease.closed).forEach(protectedLeases::add);
    return Set.copyOf(protectedLeases);
  }

  void update(Protection updated) {
    protection = updated;
  }

  void onWriteSubmitted(long nowMillis) {
    lateCommitUntilMillis = nowMillis + LeaseStatusWriter.LATE_COMMIT_MILLIS;
  }

  /** Returns whether the protection has ever been in the tree, given whether it is now. */
  boolean observeStored(boolean isStored) {
    wasStored |= isStored;
    return wasStored;
  }

  /** Returns whether an operator has deleted the protection from the tree. */
  boolean wasDeleted(boolean isStored) {
    return observeStored(isStored) && !isStored;
  }

  boolean isPastDeadline(long nowMillis) {
    return nowMillis > deadlineMillis;
  }

  void addProtected(ExpiredLease lease) {
    protectedLeases.add(lease);
  }

  /**
   * Returns whether the failures have stayed within the threshold for the longest TTL. After an
   * outage, the remaining instances need that long to send a heartbeat.
   */
  boolean hasRecovered(boolean withinThreshold, long nowMillis) {
    if (!withinThreshold) {
      recoveredSinceMillis = -1;
      return false;
    }
    if (recoveredSinceMillis < 0) {
      recoveredSinceMillis = nowMillis;
    }
    long longestTtlMillis =
        protectedLeases.stream().mapToLong(lease -> lease.ttlMillis).max().orElse(0);
    return nowMillis - recoveredSinceMillis >= longestTtlMillis;
  }

  /** Ends the protection, and returns the leases that it covered. */
  Set<ExpiredLease> release() {
    protection = null;
    recent.clear();
    Set<ExpiredLease> released = Set.copyOf(protectedLeases);
    protectedLeases.clear();
    return released;
  }
}
