package dev.muster.discovery.instance;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Identifies and replaces the instances that bridges have copied into Muster. A copy is a
 * persistent instance with attributes that no client can set.
 *
 * <p>When a process registers with Muster, the same transaction deletes its copies, so no list
 * shows the process twice. A bridge calls {@link #touch} whenever it writes copies, and a
 * registration includes {@link #unchangedGuard}, so it cannot overlook a copy that was written
 * concurrently.
 */
public final class Copies {
  private static final String BRIDGE = "bridge";
  private static final String ENDPOINT = "endpoint";

  /** The id of the bridge that copied an instance from another region. */
  private static final String REGION_BRIDGE = "region-bridge";

  private static final String UNREACHABLE = "unreachable";

  /** Marks a copy whose original is drained. The value says whether that is its only drain. */
  private static final String ORIGINAL_DRAINED = "original-drained";

  private static final String ORIGINAL_ONLY = "only";

  private Copies() {}

  /** Returns whether a copy is drained because its original is. */
  public static boolean hasOriginalDrain(Node copy) {
    return copy.attributes().containsKey(ORIGINAL_DRAINED)
        && copy.attributes().containsKey(InstanceStatus.DRAINING_ATTRIBUTE);
  }

  /**
   * Returns a copy's new attributes with the drain of its original started or ended. A drain that
   * was requested for the copy itself, before the original's, outlasts it.
   *
   * @param before the stored copy, or null for a new one
   */
  public static PSortedMap<String, String> withOriginalDrain(
      PSortedMap<String, String> attributes,
      @Nullable Node before,
      boolean isDrained,
      long nowMillis) {
    String since = attributes.get(InstanceStatus.DRAINING_ATTRIBUTE);
    String cause = before == null ? null : before.attributes().get(ORIGINAL_DRAINED);
    boolean hasOwnDrain = since != null && !ORIGINAL_ONLY.equals(cause);
    if (!isDrained) {
      return hasOwnDrain ? attributes : attributes.minus(InstanceStatus.DRAINING_ATTRIBUTE);
    }
    return attributes
        .plus(InstanceStatus.DRAINING_ATTRIBUTE, since == null ? Long.toString(nowMillis) : since)
        .plus(ORIGINAL_DRAINED, hasOwnDrain ? "also" : ORIGINAL_ONLY);
  }

  /** Returns whether an instance is a copy of one that is registered in another region. */
  public static boolean isRemote(Node instance) {
    return regionBridgeId(instance) != null;
  }

  /** Returns the id of the bridge that copied a {@linkplain #isRemote remote} instance, or null. */
  public static @Nullable String regionBridgeId(Node instance) {
    return instance.attributes().get(REGION_BRIDGE);
  }

  /** Returns whether a copy's bridge has lost contact, so that the copy may be stale. */
  public static boolean isUnreachable(Node instance) {
    return instance.attributes().containsKey(UNREACHABLE);
  }

  /** Returns a copy's attributes together with those that mark it as remote. */
  public static PSortedMap<String, String> asRemote(
      PSortedMap<String, String> attributes, String bridgeId) {
    return attributes.plus(REGION_BRIDGE, bridgeId);
  }

  public static PSortedMap<String, String> withUnreachable(
      PSortedMap<String, String> attributes, boolean isUnreachable) {
    return isUnreachable ? attributes.plus(UNREACHABLE, "") : attributes.minus(UNREACHABLE);
  }

  /**
   * Returns the name of the bridge that wrote an instance, or null if the instance registered
   * itself.
   */
  public static @Nullable String bridgeOf(Node instance) {
    return instance.attributes().get(BRIDGE);
  }

  public static boolean isCopy(Node instance) {
    return bridgeOf(instance) != null;
  }

  /**
   * Returns the instance, or null if it is missing or is a copy. Clients may not renew or change a
   * copy.
   */
  public static @Nullable Node findOriginal(State state, InstanceKey key) {
    Node node = state.tree().find(key.path());
    return node == null || isCopy(node) ? null : node;
  }

  /** Returns the error for an instance that {@link #findOriginal} does not find. */
  public static MusterException unknownOriginal(State state, InstanceKey key) {
    Node copy = state.tree().find(key.path());
    return copy == null
        ? DiscoveryErrors.unknownInstance(key)
        : new MusterException(
            ErrorCode.UNKNOWN_INSTANCE,
            "instance '%s' of service '%s' is a copy made by the bridge '%s'; register it here, or change it in the other registry"
                .formatted(key.id(), key.service(), bridgeOf(copy)));
  }

  /**
   * Returns the given attributes together with those that mark an instance as this bridge's copy.
   */
  public static PSortedMap<String, String> writeTo(
      PSortedMap<String, String> attributes, String bridge, Instance instance) {
    return attributes.plus(BRIDGE, bridge).plus(ENDPOINT, OriginMark.endpoint(instance));
  }

  /**
   * Returns the changes that delete the copies that a registration replaces: those of its service
   * with the same id, or with the same address and port.
   */
  public static List<Change> deleteReplaced(State state, InstanceKey key, Instance instance) {
    Node service = hasBridges(state, key) ? state.tree().find(key.servicePath()) : null;
    if (service == null) {
      return List.of();
    }
    String endpoint = OriginMark.endpoint(instance);
    List<Change> changes = new ArrayList<>();
    InstanceKey.instances(service)
        .forEach((id, node) -> {
          if (isCopy(node)
              && (id.equals(key.id()) || endpoint.equals(node.attributes().get(ENDPOINT)))) {
            Path path = key.servicePath().child(id);
            changes.add(new Change.Require(new Guard.Created(path, node.stat().createdRevision())));
            changes.add(new Change.Delete(path));
          }
        });
    return Collections.unmodifiableList(changes);
  }

  /**
   * Returns the best health among the service's copies at an instance's address and port, or
   * critical if there are none.
   */
  public static Health healthAt(State state, InstanceKey key, Instance instance) {
    Node service = state.tree().find(key.servicePath());
    String endpoint = OriginMark.endpoint(instance);
    return (service == null ? List.<Node>of() : InstanceKey.instances(service).values())
        .stream()
            .filter(node -> isCopy(node) && endpoint.equals(node.attributes().get(ENDPOINT)))
            .map(InstanceStatus::health)
            .min(Comparator.naturalOrder())
            .orElse(Health.CRITICAL);
  }

  /**
   * Returns a guard that fails once a bridge writes copies in the service. In a namespace without
   * bridges, it fails once a bridge is created.
   */
  public static Guard unchangedGuard(State state, InstanceKey key) {
    return hasBridges(state, key)
        ? Guard.asRead(key.servicePath(), state.tree().find(key.servicePath()))
        : new Guard.Absent(NamespaceNodes.bridges(key.namespace()));
  }

  /**
   * Returns a change that makes the {@link #unchangedGuard} of any concurrent registration fail.
   */
  public static Change touch(Path service) {
    return new Change.SetData(service, Bytes.EMPTY);
  }

  private static boolean hasBridges(State state, InstanceKey key) {
    return state.tree().find(NamespaceNodes.bridges(key.namespace())) != null
        || state.tree().find(NamespaceNodes.REGIONS.child(key.namespace())) != null;
  }
}
