package dev.muster.service.discovery;

import dev.muster.discovery.Health;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Selection.Picked;
import dev.muster.discovery.ServiceSettings;
import dev.muster.discovery.StatusWording;
import dev.muster.discovery.StoredInstance;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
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
  private final @Nullable Picked picked;
  private final String position;

  private InstanceView(
      @Nullable State state, String id, Node node, @Nullable Picked picked, String position) {
    this.state = state;
    this.id = id;
    this.node = node;
    this.picked = picked;
    this.position = position;
  }

  static InstanceView asRegistered(State state, String id, Node node) {
    return new InstanceView(state, id, node, null, id);
  }

  static InstanceView selected(State state, Picked picked, boolean byDistance) {
    // A distance has one digit, so the text sorts like the number.
    String position = byDistance ? picked.distance() + "/" + picked.id() : picked.id();
    return new InstanceView(state, picked.id(), picked.node(), picked, position);
  }

  static InstanceView ofEvent(String id, Node node, ServiceSettings settings) {
    Picked picked = null;
    if (!settings.weights().isEmpty()) {
      Instance instance = StoredInstance.decode(node.data());
      picked = new Picked(id, node, instance, settings.weight(id, instance), 0);
    }
    return new InstanceView(null, id, node, picked, id);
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
    if (picked == null) {
      return StoredInstance.decode(node.data());
    }
    return isReweighted(picked) ? picked.instance().withWeight(picked.weight()) : picked.instance();
  }

  /** Returns {@link #instance} in its stored JSON form, without decoding it. */
  public Bytes json() {
    Bytes stored = StoredInstance.asListed(node.data());
    return picked != null && isReweighted(picked)
        ? StoredInstance.withWeight(stored, picked.weight())
        : stored;
  }

  private static boolean isReweighted(Picked picked) {
    return picked.weight() != picked.instance().weight();
  }

  /** Returns the owning session, or null for a persistent instance. */
  public @Nullable Long session() {
    return stat().life() instanceof Life.Ephemeral ephemeral ? ephemeral.session() : null;
  }

  /** Returns the session's TTL, which never changes. Null in stream events. */
  public @Nullable Long ttlMillis() {
    Long owner = session();
    Session session = state == null || owner == null ? null : state.sessions().get(owner);
    return session == null ? null : session.ttlMillis();
  }

  public Health health() {
    return InstanceStatus.health(node);
  }

  /** Returns why the instance is not passing, if that is known. */
  public @Nullable String reason() {
    return InstanceStatus.reason(node);
  }

  /** Returns the protection that keeps a critical instance in traffic, if any. */
  public InstanceStatus.@Nullable Kept protectedBy() {
    return InstanceStatus.kept(node);
  }

  /** Returns whether the instance is draining or its host is in maintenance. */
  public boolean isDrained() {
    return InstanceStatus.isOut(node);
  }

  public boolean acceptsTraffic() {
    return InstanceStatus.isServed(node, Health.WARNING);
  }

  /** Returns the type of each active check, such as {@code http}, by its id. */
  public SortedMap<String, String> checkTypes() {
    SortedMap<String, String> types = new TreeMap<>();
    CheckJson.readStored(node.data()).forEach(check -> types.put(check.id(), check.type()));
    return types;
  }

  /** Decodes the full status, including its history, with the outputs worded for clients. */
  public InstanceStatus status() {
    return StatusWording.forDisplay(InstanceStatus.of(node));
  }
}
