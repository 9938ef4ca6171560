package dev.muster.discovery.health.runner;

import dev.muster.discovery.RendezvousHash;
import dev.muster.discovery.instance.InstanceKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
    return nodes.stream().min(ranking(checkHash)).orElse(null);
  }

  /** Returns the other nodes, in the order in which they would take the check over. */
  static List<String> backups(Collection<String> nodes, long checkHash) {
    return nodes.stream().sorted(ranking(checkHash)).skip(1).toList();
  }

  /** Orders the nodes by their scores, highest first. */
  private static Comparator<String> ranking(long checkHash) {
    Comparator<String> byScore =
        Comparator.comparing(
            node -> RendezvousHash.combine(checkHash, RendezvousHash.hash(node)),
            Long::compareUnsigned);
    return byScore.thenComparing(Comparator.naturalOrder()).reversed();
  }
}
