package dev.muster.bridge.kubernetes;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Keeps two bridges from overwriting each other's objects. An object belongs to the bridge that has
 * filled it first, until someone removes the annotation {@value ConfigObject#BRIDGE}. One thread at
 * a time may use this class.
 */
final class Ownership {
  /** The resource version that this bridge last replaced, by the object's UID. */
  private final Map<String, String> replaced = new HashMap<>();

  /**
   * How a bridge names itself in an object's annotations.
   *
   * @param cluster tells apart equally named bridges. It stays the same if the bridge is created
   *     again, but differs in a restored cluster, whose original may still be running.
   */
  record Writer(String bridge, String cluster) {
    static Writer of(State state, Bridge bridge) {
      Node namespace = Objects.requireNonNull(NamespaceNodes.find(state, bridge.namespace()));
      return new Writer(
          bridge.namespace() + "/" + bridge.name(),
          "%x.%x".formatted(namespace.stat().createdMillis(), state.restoredRevision()));
    }

    boolean hasFilled(ConfigObject object) {
      return bridge.equals(object.bridge()) && cluster.equals(object.cluster());
    }
  }

  /** Throws a {@link RejectedCopyException} if the object belongs to another bridge. */
  void check(Writer writer, ConfigObject object) {
    if (object.bridge().isEmpty() || writer.hasFilled(object)) {
      return;
    }
    // Version 0.3.0 names no cluster. Its objects are adopted, unless it is still writing them.
    String version = object.resourceVersion();
    boolean isLeftOver =
        object.cluster().isEmpty() && replaced.getOrDefault(object.uid(), version).equals(version);
    boolean hasSameName = object.bridge().equals(writer.bridge);
    if (!hasSameName || !isLeftOver) {
      throw new RejectedCopyException(
          "The bridge %s%s fills it. Remove the annotation %s to hand it over."
              .formatted(
                  object.bridge(),
                  hasSameName ? " of another Muster cluster, or of this one before a restore," : "",
                  ConfigObject.BRIDGE));
    }
  }

  void recordWrite(ConfigObject object) {
    replaced.put(object.uid(), object.resourceVersion());
  }

  /** Forgets the objects that no longer exist. */
  void retain(List<ConfigObject> objects) {
    replaced
        .keySet()
        .retainAll(objects.stream().map(ConfigObject::uid).collect(Collectors.toSet()));
  }
}
