package dev.muster.service.discovery;

import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Call;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;

/** Shows health-check header values only to callers that could register the instance. */
public final class InstanceMasking {
  private InstanceMasking() {}

  /**
   * Returns whether the data depends on the caller. Both forms have the same version, so a response
   * with such data must not be cached.
   */
  public static boolean applies(Path path, Node node) {
    return InstanceKey.isInstance(path) && StoredInstance.hasChecks(node.data());
  }

  /** Returns a node's data as the caller may see it. Nodes other than instances are unchanged. */
  public static Bytes visibleData(Call call, Path path, Node node) {
    return visibleData(call, path, node, node.data());
  }

  /** Returns the registration in an instance's node as the caller may see it. */
  static Bytes visibleJson(Call call, Path path, Node node) {
    return visibleData(call, path, node, StoredInstance.of(node).json());
  }

  private static Bytes visibleData(Call call, Path path, Node node, Bytes data) {
    return !applies(path, node)
            || call.isAllowed(Verb.REGISTER, TreeAddresses.of(path.parent().segments()))
        ? data
        : CheckHeaders.mask(data);
  }
}
