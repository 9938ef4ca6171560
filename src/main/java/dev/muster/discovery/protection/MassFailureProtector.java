package dev.muster.discovery.protection;

import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Detects mass failures. If too many instances of a service or zone expire together, a network
 * fault is more likely than the failure of them all. The domain is then protected: instances that
 * expired recently, or expire later, stay in traffic.
 *
 * <p>A new leader resumes the protections stored in the tree. Guarded by the lock of {@link
 * LeaseMonitor}.
 */
final class MassFailureProtector {
  private static final Logger LOG = Logger.getLogger(LeaseMonitor.class);

  private final ReplicatedStore store;
  private final ClusterClock clock;
  private final ZoneCounter zoneCounter = new ZoneCounter();
  private final Map<FailureDomain, DomainFailures> domains = new HashMap<>();
  private final Replacements replacements = new Replacements();
  private LeaderTerm leaderTerm = new LeaderTerm(0);

  MassFailureProtector(ReplicatedStore store, ClusterClock clock) {
    this.store = store;
    this.clock = clock;
  }

  void begin(LeaderTerm term) {
    end();
    leaderTerm = term;
    State state = store.local();
    for (String zone : state.tree().children(Zones.PROTECTED).keySet()) {
      begin(new FailureDomain.ZoneDomain(zone), state);
    }
    for (var service : InstanceKey.allServices(state).entrySet()) {
      if (Protection.stored(service.getValue()) != null) {
        begin(new FailureDomain.ServiceDomain(service.getKey()), state);
      }
    }
  }

  private void begin(FailureDomain domain, State state) {
    Protection stored = storedProtection(domain, state);
    if (stored != null) {
      long durationMillis = stored.untilMillis() - stored.sinceMillis();
      long ageMillis = Math.max(0, clock.ageMillis(stored.sinceMillis()));
      failuresOf(domain).resume(stored, durationMillis - ageMillis, 0);
    }
  }

  void end() {
    domains.clear();
    zoneCounter.clear();
  }

  private DomainFailures failuresOf(FailureDomain domain) {
    return domains.computeIfAbsent(domain, key -> new DomainFailures());
  }

  private static @Nullable Protection storedProtection(FailureDomain domain, State state) {
    Node node = state.tree().find(domain.protectionPath());
    return node == null ? null : Protection.decode(node.data());
  }

  /**
   * Records expired leases, and starts the protections that they trigger.
   *
   * @return the leases that are now protected, including some that expired earlier
   */
  Set<ExpiredLease> onExpired(
      List<ExpiredLease> leases, Set<Path> cutOff, State state, long nowMillis) {
    Set<FailureDomain> touched = new LinkedHashSet<>();
    for (ExpiredLease lease : leases) {
      for (ExpiredLease.OwnedInstance instance : lease.instances) {
        if (countsAsFailure(instance)) {
          for (FailureDomain domain : instance.domains()) {
            failuresOf(domain).add(instance.path(), lease);
            touched.add(domain);
          }
        }
      }
    }
    Set<ExpiredLease> protectedLeases = new LinkedHashSet<>();
    for (FailureDomain domain : touched) {
      DomainFailures failures = failuresOf(domain);
      failures.prune(nowMillis);
      Protection triggered =
          failures.protection() == null
              ? detectMassFailure(domain, domain.policy(state, cutOff), failures, state, nowMillis)
              : null;
      if (triggered != null) {
        protectedLeases.addAll(failures.protect(triggered, nowMillis));
      }
    }
    protectedLeases.addAll(leases);
    protectedLeases.removeIf(lease -> !applyProtections(lease));
    return protectedLeases;
  }

  /**
   * Returns whether the expiry counts as a failure, which requires that the instance was serving.
   * One that an earlier leader marked as protected counts only while that protection lasts.
   */
  private boolean countsAsFailure(ExpiredLease.OwnedInstance instance) {
    return instance.wasServing()
        && (instance.previousProtection() == null
            || instance.domains().stream()
                .anyMatch(domain ->
                    domain.scope() == instance.previousProtection() && isProtected(domain)));
  }

  private boolean isProtected(FailureDomain domain) {
    DomainFailures failures = domains.get(domain);
    return failures != null && failures.protection() != null;
  }

  void onHeartbeat(ExpiredLease lease) {
    forEachDomain(lease, (instance, failures) -> failures.remove(instance, lease));
  }

  void onClosed(ExpiredLease lease) {
    lease.closed = true;
    forEachDomain(lease, (instance, failures) -> failures.onClosed(lease));
  }

  private void forEachDomain(ExpiredLease lease, BiConsumer<Path, DomainFailures> action) {
    for (ExpiredLease.OwnedInstance instance : lease.instances) {
      for (FailureDomain domain : instance.domains()) {
        DomainFailures failures = domains.get(domain);
        if (failures != null) {
          action.accept(instance.path(), failures);
        }
      }
    }
  }

  /** Adds the lease to each of its protected domains, and returns whether there is one. */
  private boolean applyProtections(ExpiredLease lease) {
    lease.protectedBy.clear();
    for (ExpiredLease.OwnedInstance instance : lease.instances) {
      if (!instance.wasServing() || lease.replaced.contains(instance.path())) {
        continue;
      }
      for (FailureDomain domain : instance.domains()) {
        if (isProtected(domain)) {
          failuresOf(domain).addProtected(lease);
          lease.protectedBy.putIfAbsent(instance.path(), domain);
        }
      }
    }
    return lease.isProtected();
  }

  private @Nullable Protection detectMassFailure(
      FailureDomain domain,
      FailureDomain.ProtectionPolicy policy,
      DomainFailures failures,
      State state,
      long nowMillis) {
    int services = failures.countServices(policy.servicesMin());
    if (!policy.couldBeMassFailure(failures.recent().size(), services)
        || !failures.needsCount(policy, nowMillis)) {
      return null;
    }
    failures.forgetReplaced(state);
    int expired = failures.recent().size();
    int total = domain.count(state, zoneCounter).serving() + countNotServing(failures, state);
    failures.recordCount(total, nowMillis);
    if (!policy.isMassFailure(expired, failures.countServices(policy.servicesMin()), total)) {
      return null;
    }
    LOG.warnf(
        "%s is protected: %d of %d serving instances missed their heartbeats "
            + "(threshold %s). Serving the last known healthy instances",
        domain, expired, total, policy.threshold());
    long now = clock.millis();
    return new Protection(
        now, expired, total, policy.threshold(), now + policy.durationMillisMax());
  }

  /** Counts the failed instances that the tree no longer shows as serving. */
  private static int countNotServing(DomainFailures failures, State state) {
    int count = 0;
    for (Path expired : failures.recent()) {
      TrafficStatus traffic = TrafficStatus.find(state, InstanceKey.of(expired));
      count += traffic == null || traffic.isOut() ? 1 : 0;
    }
    return count;
  }

  /**
   * Ends the protections that are over, and retries the writes that did not commit.
   *
   * @param pending the domains that have status updates still to be written
   * @return the leases that the ended protections covered, and those with a replaced instance
   */
  Set<ExpiredLease> review(
      Collection<ExpiredLease> expired, State state, Set<FailureDomain> pending, long nowMillis) {
    Set<ExpiredLease> released =
        new LinkedHashSet<>(replacements.mark(expired, state, clock, nowMillis));
    for (ExpiredLease lease : released) {
      forEachDomain(lease, (instance, failures) -> failures.remove(instance, lease));
    }
    Iterator<Map.Entry<FailureDomain, DomainFailures>> all = domains.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<FailureDomain, DomainFailures> entry = all.next();
      FailureDomain domain = entry.getKey();
      DomainFailures failures = entry.getValue();
      Protection stored = storedProtection(domain, state);
      Protection protection = failures.protection();
      if (protection != null) {
        FailureDomain.InstanceCounts counts =
            pending.contains(domain) ? null : domain.count(state, zoneCounter);
        String reason = endReason(failures, protection, stored != null, counts, nowMillis);
        if (reason != null) {
          LOG.infof("%s is no longer protected: %s", domain, reason);
          released.addAll(failures.release());
        } else if (counts != null) {
          storeIfOutdated(domain, failures, protection, stored, counts, nowMillis);
        }
      }
      if (failures.protection() == null && stored != null) {
        submit(List.of(new Change.Delete(domain.protectionPath())), failures, nowMillis);
      }
      failures.prune(nowMillis);
      if (failures.isIdle(nowMillis) && stored == null) {
        all.remove();
      }
    }
    for (ExpiredLease lease : released) {
      if (!applyProtections(lease)) {
        lease.release();
      }
    }
    return released;
  }

  /**
   * Returns the reason to end a protection, or null if it continues.
   *
   * @param counts the domain's counts, or null while status updates are pending
   */
  private static @Nullable String endReason(
      DomainFailures failures,
      Protection protection,
      boolean isStored,
      FailureDomain.@Nullable InstanceCounts counts,
      long nowMillis) {
    if (failures.wasDeleted(isStored)) {
      return "ended by an operator";
    }
    if (failures.isPastDeadline(nowMillis)) {
      return "the maximum duration has elapsed";
    }
    if (counts == null) {
      return null;
    }
    boolean withinThreshold = counts.protectedCount() <= protection.threshold() * counts.serving();
    return failures.hasRecovered(withinThreshold, nowMillis)
        ? "enough instances resumed their heartbeats"
        : null;
  }

  /** Writes the protection if the stored one is missing or has outdated counts. */
  private void storeIfOutdated(
      FailureDomain domain,
      DomainFailures failures,
      Protection protection,
      @Nullable Protection stored,
      FailureDomain.InstanceCounts counts,
      long nowMillis) {
    Protection current =
        counts.protectedCount() > protection.lost()
            ? protection.withCounts(counts.protectedCount(), counts.serving())
            : protection;
    failures.update(current);
    if (!current.equals(stored)) {
      submit(domain.changesToStore(current), failures, nowMillis);
    }
  }

  /** Submits without waiting. The next review retries a failure. */
  private void submit(List<Change> changes, DomainFailures failures, long nowMillis) {
    Path parent = changes.get(0).path().parent();
    List<Guard> guards = List.of(leaderTerm.fence(), new Guard.Exists(parent));
    failures.onWriteSubmitted(nowMillis);
    var _ = store.submit(new Command.Transact(guards, changes));
  }

  /** Returns the changes that store the domains' protections, for those that were never stored. */
  List<Change> unstoredProtections(
      Collection<FailureDomain> candidates, State state, long nowMillis) {
    List<Change> changes = new ArrayList<>();
    for (FailureDomain domain : candidates) {
      DomainFailures failures = domains.get(domain);
      Protection protection = failures == null ? null : failures.protection();
      if (failures != null
          && protection != null
          && !failures.observeStored(storedProtection(domain, state) != null)) {
        changes.addAll(domain.changesToStore(protection));
        failures.onWriteSubmitted(nowMillis);
      }
    }
    return changes;
  }

  int countProtected(Class<? extends FailureDomain> type) {
    return (int)
        domains.keySet().stream().filter(type::isInstance).filter(this::isProtected).count();
  }
}
