package dev.muster.service.discovery;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.Selection.SelectedInstance;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.StatusWording;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Session;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A registered instance and its health. It never exposes health-check definitions. */
public final class InstanceView {
  private final @Nullable State state;
  private final String id;
  private final Node node;

  /** The weight that a rule of the service sets, or null if the registered weight applies. */
  private final @Nullable Integer ruleWeight;

  private final String position;

  private InstanceView(
      @Nullable State state, String id, Node node, @Nullable Integer ruleWeight, String position) {
    this.state = state;
    this.id = id;
    this.node = node;
    this.ruleWeight = ruleWeight;
    this.position = position;
  }

  static InstanceView asRegistered(State state, String id, Node node) {
    return new InstanceView(state, id, node, null, id);
  }

  static InstanceView selected(State state, SelectedInstance selected, boolean byDistance) {
    // A distance has one digit, so the text sorts like the number.
    String position = byDistance ? selected.distance() + "/" + selected.id() : selected.id();
    return new InstanceView(
        state,
        selected.id(),
        selected.node(),
        ifChanged(selected.weight(), selected.instance()),
        position);
  }

  static InstanceView ofEvent(String id, Node node, ServiceSettings settings) {
    if (settings.weights().isEmpty()) {
      return new InstanceView(null, id, node, null, id);
    }
    Instance instance = StoredInstance.of(node).instance();
    return new InstanceView(null, id, node, ifChanged(settings.weight(id, instance), instance), id);
  }

  private static @Nullable Integer ifChanged(int weight, Instance registered) {
    return weight == registered.weight() ? null : weight;
  }

  Node node() {
    return node;
  }

  @Nullable Integer ruleWeight() {
    return ruleWeight;
  }

  public String id() {
    return id;
  }

  /** Returns the sort key within the selection. */
  public String position() {
    return position;
  }

  public Stat stat() {
    return node.stat();
  }

  /** Returns the address, ports and labels, with the effective weight. */
  public Instance instance() {
    Instance registered = StoredInstance.of(node).instance();
    return ruleWeight == null ? registered : registered.withWeight(ruleWeight);
  }

  /** Returns {@link #instance} as the JSON object that lists show. */
  public Bytes json() {
    StoredInstance stored = StoredInstance.of(node);
    return ruleWeight == null ? stored.listedJson() : stored.listedJson(ruleWeight);
  }

  /** Returns the owning session, or null for a persistent instance. */
  public @Nullable Long session() {
    return stat().lifetime() instanceof NodeLifetime.Ephemeral ephemeral
        ? ephemeral.session()
        : null;
  }

  /** Returns the session's TTL, which never changes. Null in stream events. */
  public @Nullable Long ttlMillis() {
    Long owner = session();
    Session session = state == null || owner == null ? null : state.sessions().get(owner);
    return session == null ? null : session.ttlMillis();
  }

  /** Returns the client that registered the instance, if that is known. */
  public @Nullable Registrant registrant() {
    return Registrant.of(node);
  }

  public Health health() {
    return InstanceStatus.health(node);
  }

  /** Returns why the instance is not passing, if that is known. */
  public @Nullable String reason() {
    return InstanceStatus.reason(node);
  }

  /** Returns the protection that keeps a critical instance in traffic, if any. */
  public InstanceStatus.@Nullable ProtectionScope protectedBy() {
    return InstanceStatus.protectedBy(node);
  }

  /** Returns whether the instance is draining or its host is in maintenance. */
  public boolean isDrained() {
    return InstanceStatus.isDrained(node);
  }

  /** Returns whether the instance is drained only because its pod is not ready. */
  public boolean awaitsReadiness() {
    return isDrained()
        && InstanceStatus.NOT_READY.equals(status().maintenance())
        && status().drainingSinceMillis() == null;
  }

  /** Returns whether a bridge has copied the instance from another registry. */
  public boolean isCopy() {
    return Copies.isCopy(node);
  }

  /** Returns whether the instance is registered in another region. */
  public boolean isRemote() {
    return Copies.isRemote(node);
  }

  public boolean isUnreachable() {
    return Copies.isUnreachable(node);
  }

  public boolean acceptsTraffic() {
    return InstanceStatus.receivesTraffic(node, Health.WARNING);
  }

  /** Returns the type of each active check, such as {@code http}, by its id. */
  public SortedMap<String, String> checkTypes() {
    SortedMap<String, String> types = new TreeMap<>();
    StoredInstance.of(node).checks().forEach(check -> types.put(check.id(), check.type()));
    return types;
  }

  /** Decodes the full status, including its history, with the outputs worded for clients. */
  public InstanceStatus status() {
    return StatusWording.forDisplay(InstanceStatus.of(node));
  }
}
