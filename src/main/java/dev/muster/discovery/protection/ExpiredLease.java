package dev.muster.discovery.protection;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A session that owns instances and has missed its heartbeats for longer than its TTL. It exists
 * only on the leader, which tracks heartbeats. Guarded by the lock of {@link LeaseMonitor}.
 */
final class ExpiredLease {
  private static final long FOREVER_MILLIS = Long.MAX_VALUE / 4;

  /**
   * An instance that the session owns.
   *
   * @param wasServing whether it received traffic when the session expired
   * @param previousProtection the protection that already covered it then, if any
   * @param domains its failure domains, narrowest first
   */
  record OwnedInstance(
      Path path,
      long createdRevision,
      boolean wasServing,
      InstanceStatus.@Nullable ProtectionScope previousProtection,
      List<FailureDomain> domains) {
    InstanceKey key() {
      return InstanceKey.of(path);
    }
  }

  final long session;
  final long ttlMillis;
  final long graceMillis;

  /**
   * Whether the session is an instance's own lease. Such an instance turns critical before removal.
   */
  final boolean ownLease;

  final List<OwnedInstance> instances;

  /** When the expiry was detected, by the clock of the leader term. */
  final long expiredAtMillis;

  /** Whether mass-failure protection has evaluated this expiry. */
  boolean evaluated;

  /**
   * The narrowest protected domain of each protected instance. The session stays open while any
   * exist.
   */
  final Map<Path, FailureDomain> protectedBy = new HashMap<>();

  /** The instances that have a replacement, so that no protection covers them again. */
  final Set<Path> replaced = new HashSet<>();

  boolean closed;

  /** The time since the last heartbeat when the grace period began, or negative if it has not. */
  private long graceFromMillis;

  private ExpiredLease(
      Session session,
      long graceMillis,
      boolean ownLease,
      List<OwnedInstance> instances,
      long expiredAtMillis) {
    this.session = session.id();
    this.ttlMillis = session.ttlMillis();
    this.graceMillis = graceMillis;
    this.ownLease = ownLease;
    this.instances = List.copyOf(instances);
    this.expiredAtMillis = expiredAtMillis;
    this.graceFromMillis = session.ttlMillis();
  }

  /**
   * Describes an expired session. Returns null unless it owns instances and nothing else, because a
   * grace period must not delay clients that wait for a lock of the same session.
   */
  static @Nullable ExpiredLease of(Session session, State state, long nowMillis) {
    List<OwnedInstance> instances = new ArrayList<>();
    boolean ownLease = false;
    long graceMillis = 0;
    for (Path path : session.ephemerals()) {
      Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
      if (node == null) {
        return null;
      }
      ownLease = InstanceLifetime.hasOwnLease(node);
      if (ownLease) {
        // Removing an expired standalone check would make its services look healthy.
        graceMillis =
            path.parent().name().equals(AgentOptions.NODES_SERVICE)
                ? FOREVER_MILLIS
                : StoredInstance.of(node).graceMillis().orElse(session.ttlMillis());
      }
      ServiceSettings settings = ServiceSettings.of(state.tree().find(path.parent()));
      instances.add(
          new OwnedInstance(
              path,
              node.stat().createdRevision(),
              !TrafficStatus.of(settings, path.name(), node).isOut(),
              InstanceStatus.protectedBy(node),
              domains(path.parent(), node, state)));
    }
    return instances.isEmpty()
        ? null
        : new ExpiredLease(session, graceMillis, ownLease, instances, nowMillis);
  }

  private static List<FailureDomain> domains(Path service, Node instance, State state) {
    if (!Safeguards.of(instance).massFailureProtection()) {
      return List.of();
    }
    FailureDomain serviceDomain = new FailureDomain.ServiceDomain(service);
    String zone = StoredInstance.scanZone(instance);
    return zone == null || !ZoneCounter.allowsProtection(state.tree().find(service))
        ? List.of(serviceDomain)
        : List.of(serviceDomain, new FailureDomain.ZoneDomain(zone));
  }

  /** Returns the instance's node, or null if it has been removed or replaced. */
  static @Nullable Node findNode(OwnedInstance instance, State state) {
    Node node = state.tree().find(instance.path());
    return node != null && node.stat().createdRevision() == instance.createdRevision()
        ? node
        : null;
  }

  /** Returns the scope, service or zone, that protects the instance, or null if none does. */
  InstanceStatus.@Nullable ProtectionScope protectionScope(OwnedInstance instance) {
    FailureDomain domain = protectedBy.get(instance.path());
    return domain == null ? null : domain.scope();
  }

  /** Returns when the first missed heartbeat was due, a third of the TTL after the last one. */
  long silentSinceMillis() {
    return expiredAtMillis - ttlMillis * 2 / 3;
  }

  boolean isProtected() {
    return !protectedBy.isEmpty();
  }

  /**
   * Ends the protection. The grace period starts at the next call of {@link #remainingGraceMillis}.
   */
  void release() {
    graceFromMillis = -1;
  }

  /** Returns the remaining grace period, given the time since the last heartbeat. */
  long remainingGraceMillis(long sinceHeartbeatMillis) {
    if (graceFromMillis < 0) {
      graceFromMillis = sinceHeartbeatMillis;
    }
    return Math.max(0, graceFromMillis + graceMillis - sinceHeartbeatMillis);
  }
}
