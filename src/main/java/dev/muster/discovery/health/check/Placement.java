package dev.muster.discovery.health.check;

import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Rendezvous;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Assigns checks to nodes by {@link Rendezvous} hashing. Nodes that see the same members agree
 * without coordination, and a membership change moves only that member's checks.
 */
final class Placement {
  private Placement() {}

  static long hash(InstanceKey key, String check) {
    return Rendezvous.hash(key.namespace(), key.service(), key.id(), check);
  }

  /** Returns the node that runs a check, or null if there are no nodes. */
  static @Nullable String first(Collection<String> nodes, long check) {
    return best(nodes, check, null);
  }

  /** Returns the node that would run the check if its owner were gone, if any. */
  static @Nullable String second(Collection<String> nodes, long check) {
    return best(nodes, check, first(nodes, check));
  }

  private static @Nullable String best(
      Collection<String> nodes, long check, @Nullable String without) {
    String best = null;
    long most = 0;
    for (String node : nodes) {
      long score = Rendezvous.pair(check, Rendezvous.hash(node));
      boolean more = best == null || Long.compareUnsigned(score, most) > 0;
      if (!node.equals(without) && (more || (score == most && node.compareTo(best) > 0))) {
        best = node;
        most = score;
      }
    }
    return best;
  }
}
