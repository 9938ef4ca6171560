package dev.muster.service.discovery;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.Selection.SelectedInstance;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.catalog.Weights;
import dev.muster.discovery.health.runner.NacosCheck;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Session;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A registered instance and its health. It never exposes health-check definitions. */
public final class InstanceView {
  private final @Nullable State state;
  private final String id;
  private final Node node;

  private final TrafficStatus traffic;

  /** The service's weights, or null if the view shows the registered one. */
  private final @Nullable Weights weights;

  private final String position;

  private InstanceView(
      @Nullable State state,
      String id,
      Node node,
      TrafficStatus traffic,
      @Nullable Weights weights,
      String position) {
    this.state = state;
    this.id = id;
    this.node = node;
    this.traffic = traffic;
    this.weights = weights;
    this.position = position;
  }

  /** Shows the registered weight. The traffic status still follows the service's rules. */
  static InstanceView asRegistered(State state, ServiceSettings settings, String id, Node node) {
    return new InstanceView(state, id, node, TrafficStatus.of(settings, id, node), null, id);
  }

  /** Returns an instance as it is registered, or null if it is not. */
  static @Nullable InstanceView find(State state, InstanceKey key) {
    Node service = state.tree().find(key.servicePath());
    Node node = service == null ? null : service.child(key.id());
    return node == null ? null : asRegistered(state, ServiceSettings.of(service), key.id(), node);
  }

  /** Shows the weight that callers get. The state is null for an event. */
  static InstanceView listed(@Nullable State state, Weights weights, String id, Node node) {
    return new InstanceView(
        state, id, node, TrafficStatus.of(weights.settings(), id, node), weights, id);
  }

  static InstanceView selected(
      State state, Weights weights, SelectedInstance selected, boolean byDistance) {
    // A distance has one digit, so the text sorts like the number.
    String position = byDistance ? selected.distance() + "/" + selected.id() : selected.id();
    return new InstanceView(
        state, selected.id(), selected.node(), selected.traffic(), weights, position);
  }

  Node node() {
    return node;
  }

  /** Returns all that the view takes from its service, for the key of a cache. */
  Object variant() {
    return List.of(
        traffic,
        Objects.requireNonNullElse(changedWeight(), -1),
        weights == null || weights.areAsRegistered() ? -1 : exactWeight());
  }

  /** Returns the weight that callers get, or null if that is the registered one. */
  private @Nullable Integer changedWeight() {
    if (weights == null || (weights.areAsRegistered() && !traffic.has(Reason.WEIGHT))) {
      return null;
    }
    Instance registered = StoredInstance.of(node).instance();
    int weight = weights.whole(id, registered);
    return weight == registered.weight() ? null : weight;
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
    Integer weight = changedWeight();
    return weight == null ? registered : registered.withWeight(weight);
  }

  /** Returns the weight for Nacos's clients, which may be a fraction. */
  public double exactWeight() {
    return Objects.requireNonNullElse(weights, Weights.DEFAULT)
        .exact(id, StoredInstance.of(node).instance());
  }

  /** Returns {@link #instance} as the JSON object that lists show. */
  public Bytes json() {
    StoredInstance stored = StoredInstance.of(node);
    Integer weight = changedWeight();
    return weight == null ? stored.listedJson() : stored.listedJson(weight);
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

  /** Returns why no node can run one of the instance's checks, or null if they all run. */
  public @Nullable String checkObstacle() {
    return InstanceStatus.checkObstacle(node);
  }

  /** Returns the protection that keeps a critical instance in traffic, if any. */
  public InstanceStatus.@Nullable ProtectionScope protectedBy() {
    return InstanceStatus.protectedBy(node);
  }

  /** Returns whether the instance is draining or its host is in maintenance. */
  public boolean isDrained() {
    return traffic.isDrained();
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

  public TrafficStatus traffic() {
    return traffic;
  }

  /** Returns the type of each active check, such as {@code http}, by its id. */
  public SortedMap<String, String> checkTypes() {
    SortedMap<String, String> types = new TreeMap<>();
    StoredInstance.of(node).checks().forEach(check -> types.put(check.id(), check.type()));
    if (NacosCheck.appliesTo(node)) {
      types.put(NacosCheck.SPEC.id(), NacosCheck.SPEC.type());
    }
    return types;
  }

  /** Decodes the full status, including its history. */
  public InstanceStatus status() {
    return InstanceStatus.of(node);
  }
}
