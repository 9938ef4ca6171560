package dev.muster.bridge.engine;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.NamespaceChecks;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import org.jspecify.annotations.Nullable;

/** Identifies a bridge. The constructor fails if either name is invalid. */
public record BridgeKey(String namespace, String name) {
  /**
   * The name is part of each copy's mark, which must fit Consul's limit of 512 bytes for a metadata
   * value.
   */
  public static final int NAME_CHARS_MAX = 63;

  public BridgeKey {
    NamespaceChecks.requireName(namespace);
    if (!NamespaceNodes.isName(name) || name.length() > NAME_CHARS_MAX) {
      throw new MusterException(
          ErrorCode.INVALID_NAME,
          "A bridge's name must be 1 to "
              + NAME_CHARS_MAX
              + " ASCII letters, digits, '.', '_' or '-', starting with a letter or digit.");
    }
  }

  public Path path() {
    return Bridge.path(namespace, name);
  }

  /** Returns the bridge, even if it is being deleted, or null if it does not exist. */
  public @Nullable Bridge find(State state) {
    return Bridge.find(state, namespace, name);
  }

  /** Returns the bridge, or null if it does not exist or is being deleted. */
  public @Nullable Bridge findActive(State state) {
    Bridge bridge = find(state);
    return bridge == null || bridge.definition().deleted() ? null : bridge;
  }

  /**
   * Returns the bridge, even if it is being deleted. Fails if it or its namespace does not exist.
   */
  public Bridge require(State state) {
    NamespaceChecks.requireExists(state, namespace);
    Bridge bridge = find(state);
    if (bridge == null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_BRIDGE,
              "Namespace '" + namespace + "' has no bridge '" + name + "'.")
          .at(state.revision());
    }
    return bridge;
  }
}
