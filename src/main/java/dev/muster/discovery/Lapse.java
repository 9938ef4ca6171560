package dev.muster.discovery;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session that owns instances and has missed its heartbeats for longer than its TTL. It exists
 * only on the leader, which tracks heartbeats. Guarded by the lock of {@link Leases}.
 */
final class Lapse {
  private static final long FOREVER_MILLIS = Long.MAX_VALUE / 4;

  /**
   * An instance that the session owns.
   *
   * @param served whether it received traffic when the session expired
   * @param kept the protection that already covered it then, if any
   * @param domains its failure domains, narrowest first
   */
  record Instance(
      Path path,
      long createdRevision,
      boolean served,
      InstanceStatus.@Nullable Kept kept,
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
  final boolean own;

  final List<Instance> instances;

  /** When the expiry was detected, by the clock of the leader term. */
  final long atMillis;

  /** Whether mass-failure protection has evaluated this expiry. */
  boolean decided;

  /**
   * The narrowest protected domain of each protected instance. The session stays open while any
   * exist.
   */
  final Map<Path, FailureDomain> keptBy = new HashMap<>();

  /** Whether the session has been closed. */
  boolean gone;

  /** The time since the last heartbeat when the grace period began, or negative if it has not. */
  private long graceFromMillis;

  private Lapse(
      Session session, long graceMillis, boolean own, List<Instance> instances, long atMillis) {
    this.session = session.id();
    this.ttlMillis = session.ttlMillis();
    this.graceMillis = graceMillis;
    this.own = own;
    this.instances = List.copyOf(instances);
    this.atMillis = atMillis;
    this.graceFromMillis = session.ttlMillis();
  }

  /**
   * Describes an expired session. Returns null unless it owns instances and nothing else, because a
   * grace period must not delay clients that wait for a lock of the same session.
   */
  static @Nullable Lapse of(Session session, State state, long nowMillis) {
    List<Instance> instances = new ArrayList<>();
    boolean own = false;
    long graceMillis = 0;
    for (Path path : session.ephemerals()) {
      Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
      if (node == null) {
        return null;
      }
      own = Lifetime.isOwn(node);
      if (own) {
        // Removing an expired standalone check would make its services look healthy.
        graceMillis =
            path.parent().name().equals(AgentOptions.NODES_SERVICE)
                ? FOREVER_MILLIS
                : StoredInstance.graceMillis(node.data()).orElse(session.ttlMillis());
      }
      instances.add(
          new Instance(
              path,
              node.stat().createdRevision(),
              InstanceStatus.isServed(node, Health.WARNING),
              InstanceStatus.kept(node),
              domains(path.parent(), node, state)));
    }
    return instances.isEmpty() ? null : new Lapse(session, graceMillis, own, instances, nowMillis);
  }

  private static List<FailureDomain> domains(Path service, Node instance, State state) {
    if (!Safeguards.of(instance).massFailureProtection()) {
      return List.of();
    }
    FailureDomain itself = new FailureDomain.Service(service);
    String zone = StoredInstance.zone(instance.data());
    return zone == null || !ZoneCensus.takesPart(state.tree().find(service))
        ? List.of(itself)
        : List.of(itself, new FailureDomain.Zone(zone));
  }

  /** Returns the instance's node, or null if it has been removed or replaced. */
  static @Nullable Node nodeOf(Instance instance, State state) {
    Node node = state.tree().find(instance.path());
    return node != null && node.stat().createdRevision() == instance.createdRevision()
        ? node
        : null;
  }

  /** Returns the protection mark for an instance, or null if it is not protected. */
  InstanceStatus.@Nullable Kept mark(Instance instance) {
    FailureDomain domain = keptBy.get(instance.path());
    return domain == null ? null : domain.kept();
  }

  boolean isKept() {
    return !keptBy.isEmpty();
  }

  /** Ends the protection. The grace period starts at the next call of {@link #graceLeftMillis}. */
  void release() {
    graceFromMillis = -1;
  }

  /** Returns the remaining grace period, given the time since the last heartbeat. */
  long graceLeftMillis(long silentMillis) {
    if (graceFromMillis < 0) {
      graceFromMillis = silentMillis;
    }
    return Math.max(0, graceFromMillis + graceMillis - silentMillis);
  }
}
