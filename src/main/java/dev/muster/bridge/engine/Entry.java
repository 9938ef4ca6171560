package dev.muster.bridge.engine;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An instance of a service on either side of a bridge, with its role for that bridge.
 *
 * @param health the health for a copy to show. It is critical if the instance receives no traffic,
 *     except between regions, where drains and weights are copied too.
 * @param drained whether a copy in another region must be drained
 * @param handle the {@link RemoteInstance#handle} of a listed instance, or empty for one in Muster
 * @param payload the {@link RemoteInstance#payload} for a copy in another region
 */
record Entry(
    String id,
    Instance instance,
    Health health,
    boolean drained,
    Role role,
    String handle,
    @Nullable String payload) {
  enum Role {
    /** An instance that registered itself. */
    ORIGINAL,
    /**
     * An original that shows no sign of life. Its process may have moved to the other side and left
     * this registration behind.
     */
    DEAD_ORIGINAL,
    /** A copy that this bridge made. */
    OWN_COPY,
    /** A copy that a deleted bridge of this cluster has left in the other registry. */
    ABANDONED_COPY,
    /** A copy that another bridge made, in this cluster or another. */
    OTHER_COPY,
    /** A copy that another bridge between regions made, and keeps up to date. */
    REGION_COPY,
    /** A copy that another bridge between regions made, and can no longer keep up to date. */
    UNREACHABLE_COPY
  }

  Entry(String id, Instance instance, Health health, Role role, String handle) {
    this(id, instance, health, false, role, handle, null);
  }

  /** Classifies an instance of the other registry. Any critical original there counts as dead. */
  static Entry of(Bridge bridge, RemoteInstance listed) {
    OriginMark mark = OriginMark.of(listed.instance());
    Role role;
    if (mark != null && bridge.hasExported(mark) && listed.kind() != RegionInstance.Kind.COPY) {
      role = Role.OWN_COPY;
    } else if (listed.kind() != null) {
      role = listed.kind().role();
    } else if (mark != null) {
      role = Role.OTHER_COPY;
    } else {
      role = listed.health() == Health.CRITICAL ? Role.DEAD_ORIGINAL : Role.ORIGINAL;
    }
    return new Entry(
        listed.id(),
        listed.instance(),
        listed.health(),
        listed.drained(),
        role,
        listed.handle(),
        listed.payload());
  }

  /**
   * Classifies the instances of a service in Muster. Returns an empty list if the service is null.
   */
  static List<Entry> of(CopyOwner bridge, @Nullable Node service) {
    if (service == null) {
      return List.of();
    }
    ServiceSettings settings = ServiceSettings.of(service);
    return InstanceKey.instances(service).entrySet().stream()
        .map(child -> of(bridge, settings, child.getKey(), child.getValue()))
        .toList();
  }

  /**
   * Classifies an instance in Muster. An original gets the weight and the health by which Muster
   * routes to it, so that its copy receives traffic exactly when the original does.
   */
  private static Entry of(CopyOwner bridge, ServiceSettings settings, String id, Node node) {
    Instance instance = StoredInstance.of(node).instance();
    if (bridge.name().equals(Copies.bridgeOf(node))) {
      return new Entry(
          id,
          instance,
          InstanceStatus.health(node),
          Copies.hasOriginalDrain(node),
          Role.OWN_COPY,
          "",
          null);
    }
    if (bridge.isRegion()) {
      return forRegion(settings, id, node);
    }
    int weight = settings.weight(id, instance);
    var traffic = TrafficStatus.of(settings, id, node);
    Health health =
        switch (traffic.result()) {
          case SERVING, KEPT -> Health.PASSING;
          case WARNING -> Health.WARNING;
          case OUT -> Health.CRITICAL;
        };
    // Another cluster's bridge registers its copies here as any client would. They lack the
    // attributes of a local copy, so only their mark identifies them.
    OriginMark mark = OriginMark.of(instance);
    boolean isCopy =
        Copies.isCopy(node) || (mark != null && !mark.bridgeId().equals(bridge.bridgeId()));
    return new Entry(
        id,
        weight == instance.weight() ? instance : instance.withWeight(weight),
        health,
        isCopy
            ? Role.OTHER_COPY
            : traffic.has(Reason.CRITICAL) && isDead(node) ? Role.DEAD_ORIGINAL : Role.ORIGINAL,
        "");
  }

  /**
   * Classifies an instance in Muster for any bridge between regions. An original gets its effective
   * weight, and passes while mass-failure protection keeps it in traffic.
   */
  static Entry forRegion(ServiceSettings settings, String id, Node node) {
    Instance instance = StoredInstance.of(node).instance();
    var traffic = TrafficStatus.of(settings, id, node);
    boolean isKept = traffic.otherwise() == TrafficStatus.Result.KEPT;
    Health health = isKept ? Health.PASSING : InstanceStatus.health(node);
    if (Copies.isRemote(node)) {
      Role role = Copies.isUnreachable(node) ? Role.UNREACHABLE_COPY : Role.REGION_COPY;
      return new Entry(id, instance, health, Copies.hasOriginalDrain(node), role, "", null);
    }
    Role role;
    OriginMark mark = OriginMark.of(instance);
    // Imported pods belong to this region. Any other registry may be bridged to both regions.
    if (mark != null && !mark.origin().equals(BridgeSettings.Type.KUBERNETES.text())) {
      role = Role.OTHER_COPY;
    } else {
      boolean isSilent = isKept || (traffic.has(Reason.CRITICAL) && isDead(node));
      role = isSilent ? Role.DEAD_ORIGINAL : Role.ORIGINAL;
    }
    int weight = settings.weight(id, instance);
    return new Entry(
        id,
        weight == instance.weight() ? instance : instance.withWeight(weight),
        health,
        traffic.isDrained(),
        role,
        "",
        StoredInstance.of(node).originalPayload());
  }

  /**
   * Returns whether a critical instance is dead. An instance with a lease is dead once the lease
   * has expired. An instance without one is dead unless it still awaits the first result of a
   * check.
   */
  private static boolean isDead(Node critical) {
    InstanceStatus status = InstanceStatus.of(critical);
    return critical.stat().lifetime().isEphemeral()
        ? status.isLeaseExpired()
        : status.components().keySet().stream().noneMatch(status::isUnchecked);
  }

  /** Returns this entry as an abandoned copy if one of the given bridges made it. */
  Entry abandonedIfMadeBy(Set<String> bridgeIds) {
    OriginMark mark = role == Role.OTHER_COPY ? OriginMark.of(instance) : null;
    return mark != null && bridgeIds.contains(mark.bridgeId())
        ? new Entry(id, instance, health, Role.ABANDONED_COPY, handle)
        : this;
  }

  boolean isOriginal() {
    return role == Role.ORIGINAL || role == Role.DEAD_ORIGINAL;
  }

  /** Returns whether only mass-failure protection keeps a region's original in traffic. */
  boolean isKept() {
    return role == Role.DEAD_ORIGINAL && health != Health.CRITICAL;
  }

  /** Returns whether the instance receives traffic. */
  boolean isServing() {
    return health != Health.CRITICAL && !drained;
  }

  String endpoint() {
    return OriginMark.endpoint(instance);
  }

  /** Returns the generation in the instance's mark, or 0 if it has no mark. */
  int generation() {
    OriginMark mark = OriginMark.of(instance);
    return mark == null ? 0 : mark.generation();
  }

  /**
   * Returns this copy with a digest that matches no original, so that a plan rewrites or removes
   * it.
   */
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
    return withInstance(unknown.addTo(instance));
  }

  Entry withInstance(Instance other) {
    return new Entry(id, other, health, drained, role, handle, payload);
  }

  RemoteInstance toRemote(String service) {
    return new RemoteInstance(service, id, instance, health, handle, false, null, payload);
  }
}
