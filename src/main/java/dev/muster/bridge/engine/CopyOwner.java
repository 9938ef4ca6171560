package dev.muster.bridge.engine;

import dev.muster.store.core.Guard;
import java.util.List;

/**
 * The bridge for which copies are written in a namespace. It runs in this cluster, or in another
 * region that exports to this one.
 *
 * @param name the name that the copies record, which is unique in the namespace
 * @param type the type of the registry that has the originals
 * @param guards the guards that reject a write once the bridge may no longer make it
 */
record CopyOwner(
    String namespace, String name, String bridgeId, BridgeSettings.Type type, List<Guard> guards) {
  static CopyOwner of(Bridge bridge, List<Guard> guards) {
    return new CopyOwner(
        bridge.namespace(),
        bridge.name(),
        bridge.definition().id(),
        bridge.settings().type(),
        guards);
  }

  /** Returns whether the originals are registered in another region. */
  boolean isRegion() {
    return type == BridgeSettings.Type.MUSTER;
  }
}
