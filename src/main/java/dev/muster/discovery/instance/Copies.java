package dev.muster.discovery.instance;

import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the instances that bridges have copied into Muster. A copy is a persistent instance
 * with an attribute that no client can set.
 */
public final class Copies {
  private static final String BRIDGE = "bridge";

  private Copies() {}

  /** Returns the name of the bridge that made this copy, or null if it registered itself. */
  public static @Nullable String bridgeOf(Node instance) {
    return instance.attributes().get(BRIDGE);
  }
}
