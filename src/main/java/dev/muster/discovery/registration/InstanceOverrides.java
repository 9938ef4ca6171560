package dev.muster.discovery.registration;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the values that an operator has set on top of an instance's own registration. They are
 * kept apart from the instance, so that they apply again when its process restarts. The adapter
 * decides what they mean, and {@link OverrideReaper} removes them.
 */
public final class InstanceOverrides {
  static final Path ALL = Path.of("/muster/instance-overrides");

  /** Joins the parts of a key into one node name. No name contains it. */
  private static final String SEPARATOR = " ";

  private static final StoredJson<Map<String, String>> JSON =
      new StoredJson<>(new TypeReference<Map<String, String>>() {});

  private InstanceOverrides() {}

  /** A change of an override. Its methods may be called several times. */
  public interface Edit {
    Map<String, String> change(Map<String, String> previous);

    /** Returns the instance with the previous override replaced by the new one. */
    Instance apply(Instance current, Map<String, String> previous, Map<String, String> override);
  }

  /** Returns an instance's override, which is empty if it has none. */
  public static Map<String, String> find(State state, InstanceKey key) {
    Node node = state.tree().find(path(key));
    return node == null ? new TreeMap<>() : decode(node.data());
  }

  static Map<String, String> decode(Bytes stored) {
    return new TreeMap<>(JSON.read(stored));
  }

  /**
   * Changes an override and its instance in one revision, which it returns. The instance keeps its
   * lease, health and drain. It may be absent, but its service must exist.
   */
  public static CompletableFuture<Long> edit(
      ReplicatedStore store, InstanceLimits limits, InstanceKey key, Edit edit) {
    return DiscoveryErrors.retryLoop(key).run(() -> tryEdit(store, limits, key, edit));
  }

  private static CompletableFuture<Attempt<Long>> tryEdit(
      ReplicatedStore store, InstanceLimits limits, InstanceKey key, Edit edit) {
    State state = store.local();
    if (state.tree().find(key.servicePath()) == null) {
      return RetryLoop.retryIfFound(
          store,
          latest -> latest.tree().find(key.servicePath()) != null,
          DiscoveryErrors.unknownInstance(key));
    }
    Map<String, String> previous = find(state, key);
    Map<String, String> override = edit.change(previous);
    List<Change> changes = new ArrayList<>();
    Node node = state.tree().find(key.path());
    if (node != null && Copies.isCopy(node)) {
      return RetryLoop.retryIfFound(
          store,
          latest -> Copies.findOriginal(latest, key) != null,
          Copies.unknownOriginal(state, key));
    }
    // If the instance is absent, validate the override against a placeholder.
    Instance current =
        node == null ? Instance.of("localhost", 1) : StoredInstance.of(node).instance();
    Instance changed = edit.apply(current, previous, override);
    limits.check(key, changed);
    if (node != null) {
      changes.add(
          new Change.SetData(
              key.path(), Registration.replaceInstance(StoredInstance.of(node), changed)));
    }
    changes.add(new Change.Ensure(ALL, NodeLifetime.persistent()));
    changes.add(new Change.Put(path(key), encode(override), Change.attributes(Map.of())));
    return RetryLoop.commit(
        store,
        DiscoveryErrors.CONFLICTS,
        List.of(
            Guard.asRead(key.path(), node), Guard.asRead(path(key), state.tree().find(path(key)))),
        changes);
  }

  /** Returns the path of the instance that the override with this node name belongs to. */
  static Path instancePath(String name) {
    return InstanceKey.SERVICES.resolve(name.replace(SEPARATOR, "/"));
  }

  private static Path path(InstanceKey key) {
    return ALL.child(String.join(SEPARATOR, key.namespace(), key.service(), key.id()));
  }

  static Bytes encode(Map<String, String> override) {
    return Bytes.utf8(JSON.toText(override));
  }
}
