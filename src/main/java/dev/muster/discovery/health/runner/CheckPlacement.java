package dev.muster.discovery.health.runner;

import dev.muster.discovery.RendezvousHash;
import dev.muster.discovery.instance.InstanceKey;
import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Assigns checks to nodes by {@link RendezvousHash} hashing. Nodes that see the same members agree
 * without coordination, and a membership change moves only that member's checks.
 */
final class CheckPlacement {
  private CheckPlacement() {}

  static long hash(InstanceKey key, String check) {
    return RendezvousHash.hash(key.namespace(), key.service(), key.id(), check);
  }

  /** Returns the node that runs a check, or null if there are no nodes. */
  static @Nullable String owner(Collection<String> nodes, long checkHash) {
    return highestScoring(nodes, checkHash, null);
  }

  /** Returns the node that would run the check if its owner were gone, if any. */
  static @Nullable String backup(Collection<String> nodes, long checkHash) {
    return highestScoring(nodes, checkHash, owner(nodes, checkHash));
  }

  private static @Nullable String highestScoring(
      Collection<String> nodes, long checkHash, @Nullable String excluded) {
    Comparator<String> byScore =
        Comparator.comparing(
            node -> RendezvousHash.combine(checkHash, RendezvousHash.hash(node)),
            Long::compareUnsigned);
    return nodes.stream()
        .filter(node -> !node.equals(excluded))
        .max(byScore.thenComparing(Comparator.naturalOrder()))
        .orElse(null);
  }
}
