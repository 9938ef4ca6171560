package dev.muster.bridge.engine;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An instance of one service on either side, as one bridge sees it.
 *
 * @param health critical if the instance receives no traffic
 * @param handle see {@link RemoteInstance}; empty in Muster
 */
record Entry(String id, Instance instance, Health health, Role role, String handle) {
  enum Role {
    ORIGINAL,
    /**
     * An original that may be a leftover of a process which is now registered on the other side.
     */
    DEAD_ORIGINAL,
    OWN_COPY,
    /** A copy that another bridge made, in this cluster or another. */
    OTHER_COPY
  }

  static Entry of(Bridge bridge, RemoteInstance listed) {
    OriginMark mark = OriginMark.of(listed.instance());
    Role role;
    if (mark != null) {
      role = bridge.hasExported(mark) ? Role.OWN_COPY : Role.OTHER_COPY;
    } else {
      role = listed.health() == Health.CRITICAL ? Role.DEAD_ORIGINAL : Role.ORIGINAL;
    }
    return new Entry(listed.id(), listed.instance(), listed.health(), role, listed.handle());
  }

  /** Returns the instances of a service in Muster. */
  static List<Entry> of(Bridge bridge, @Nullable Node service) {
    if (service == null) {
      return List.of();
    }
    ServiceSettings settings = ServiceSettings.of(service);
    return InstanceKey.instances(service).entrySet().stream()
        .map(child -> of(bridge, settings, child.getKey(), child.getValue()))
        .toList();
  }

  private static Entry of(Bridge bridge, ServiceSettings settings, String id, Node node) {
    Instance instance = StoredInstance.of(node).instance();
    if (bridge.name().equals(Copies.bridgeOf(node))) {
      return new Entry(id, instance, InstanceStatus.health(node), Role.OWN_COPY, "");
    }
    int weight = settings.weight(id, instance);
    Health health = InstanceStatus.isProtected(node) ? Health.PASSING : InstanceStatus.health(node);
    // Another cluster's bridge registers its copies like any client, so only the mark shows them.
    OriginMark mark = OriginMark.of(instance);
    boolean isCopy =
        Copies.isCopy(node) || (mark != null && !mark.bridgeId().equals(bridge.definition().id()));
    return new Entry(
        id,
        weight == instance.weight() ? instance : instance.withWeight(weight),
        weight == 0 || InstanceStatus.isDrained(node) ? Health.CRITICAL : health,
        isCopy
            ? Role.OTHER_COPY
            : health == Health.CRITICAL && isDead(node) ? Role.DEAD_ORIGINAL : Role.ORIGINAL,
        "");
  }

  /** A critical instance is not dead while it sends heartbeats or awaits its first check. */
  private static boolean isDead(Node critical) {
    InstanceStatus status = InstanceStatus.of(critical);
    return critical.stat().lifetime().isEphemeral()
        ? status.isLeaseExpired()
        : status.components().keySet().stream().noneMatch(status::isUnchecked);
  }

  boolean isOriginal() {
    return role == Role.ORIGINAL || role == Role.DEAD_ORIGINAL;
  }

  boolean isServing() {
    return health != Health.CRITICAL;
  }

  String endpoint() {
    return OriginMark.endpoint(instance);
  }

  /** Returns the generation in the mark, or 0 if there is none. */
  int generation() {
    OriginMark mark = OriginMark.of(instance);
    return mark == null ? 0 : mark.generation();
  }

  /** Returns this copy with a digest that no original has, so that a plan puts or removes it. */
  Entry outdated() {
    OriginMark mark = Objects.requireNonNull(OriginMark.of(instance));
    var unknown =
        new OriginMark(
            mark.origin(),
            mark.namespace(),
            mark.bridge(),
            mark.bridgeId(),
            mark.generation(),
            "0");
    return new Entry(id, unknown.addTo(instance), health, role, handle);
  }

  RemoteInstance toRemote(String service) {
    return new RemoteInstance(service, id, instance, health, handle);
  }
}
