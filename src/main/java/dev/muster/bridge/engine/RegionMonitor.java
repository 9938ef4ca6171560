package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.WriteJob;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks the copies from a silent region or Kubernetes cluster as unreachable, and removes the mark
 * when it is back. It also removes what another region has exported, once that bridge's retention
 * has ended.
 */
final class RegionMonitor extends WriteJob {
  /** How long a region may be silent before it counts as unreachable. */
  static final long SILENCE_MILLIS = 10_000;

  private static final int TRANSACTION_CHANGES_MAX = 1_000;

  enum Contact {
    REACHABLE,
    UNREACHABLE,
    /** Unreachable for longer than the retention. */
    LOST
  }

  /**
   * A bridge that maintains copies in a namespace of this cluster.
   *
   * @param name the name of a bridge whose copies belong to this region, or null for a bridge
   *     between regions
   */
  record Link(String namespace, String bridgeId, @Nullable String name) {
    boolean owns(Node instance) {
      return name == null
          ? bridgeId.equals(Copies.regionBridgeId(instance))
          : name.equals(Copies.bridgeOf(instance));
    }
  }

  private final ClusterClock clock;
  private final Supplier<Map<Link, Contact>> imports;

  /** The contact that all copies of each link are known to show. */
  private final Map<Link, Contact> settled = new HashMap<>();

  /**
   * Creates the job.
   *
   * @param imports returns the contact of this cluster's own bridges, as far as this leader knows
   *     it
   */
  RegionMonitor(Leadership leader, ClusterClock clock, Supplier<Map<Link, Contact>> imports) {
    super(leader, "the marking of unreachable copies");
    this.clock = clock;
    this.imports = imports;
  }

  @Override
  protected List<Change> plan(State state) {
    Map<Link, Contact> contacts = new HashMap<>(imports.get());
    var regions = state.tree().children(NamespaceNodes.REGIONS);
    regions.forEach((namespace, leases) ->
        leases
            .children()
            .forEach((id, lease) -> contacts.put(new Link(namespace, id, null), contact(lease))));
    settled.entrySet().retainAll(contacts.entrySet());
    for (var link : contacts.entrySet()) {
      if (!settled.containsKey(link.getKey())) {
        List<Change> changes = show(state, link.getKey(), link.getValue());
        if (!changes.isEmpty()) {
          return changes;
        }
        settled.put(link.getKey(), link.getValue());
      }
    }
    return List.of();
  }

  private Contact contact(Node lease) {
    if (RegionLeases.isAlive(lease)) {
      return Contact.REACHABLE;
    }
    long expiredMillis = clock.ageMillis(lease.stat().childrenMillis());
    return expiredMillis < RegionLeases.retainMillis(lease) ? Contact.UNREACHABLE : Contact.LOST;
  }

  /**
   * Returns the changes that make a link's copies show its contact. An expired lease is deleted
   * once it has no copies.
   */
  private static List<Change> show(State state, Link link, Contact contact) {
    boolean isUnreachable = contact != Contact.REACHABLE;
    boolean hasCopies = false;
    List<Change> changes = new ArrayList<>();
    Path services = NamespaceNodes.services(link.namespace);
    for (var service : state.tree().children(services).entrySet()) {
      for (var instance : InstanceKey.instances(service.getValue()).entrySet()) {
        Node copy = instance.getValue();
        if (!link.owns(copy)) {
          continue;
        }
        hasCopies = true;
        if (changes.size() < TRANSACTION_CHANGES_MAX
            && (contact == Contact.LOST || Copies.isUnreachable(copy) != isUnreachable)) {
          Path path = services.child(service.getKey()).child(instance.getKey());
          changes.add(new Change.Require(Guard.asRead(path, copy)));
          changes.add(
              contact == Contact.LOST
                  ? new Change.Delete(path)
                  : new Change.SetAttributes(
                      path, Copies.withUnreachable(copy.attributes(), isUnreachable)));
        }
      }
    }
    Path lease = RegionLeases.path(link.namespace, link.bridgeId);
    if (isUnreachable && state.tree().find(lease) != null) {
      if (!hasCopies) {
        changes.add(new Change.Delete(lease));
      }
      if (!changes.isEmpty()) {
        // The bridge may come back before the transaction commits.
        changes.add(0, new Change.Require(new Guard.Unchanged(lease, state.revision())));
      }
    }
    return changes;
  }
}
