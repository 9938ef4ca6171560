package dev.muster.coordination.sync;

import dev.muster.store.core.Node;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A persistent node that enforces the lock delay. It is created with the holder and deleted on
 * release. If it outlives the holder, the session has ended, and the permits stay unavailable until
 * the leader deletes the marker after the delay.
 *
 * @param revision the holder's fencing token
 */
public record Embargo(long session, int permits, long delayMillis, long revision) {
  private static final String DELAY = "delay-millis";

  static Embargo of(String child, Node node) {
    return new Embargo(
        Contender.session(child),
        Contender.permits(node),
        Long.parseLong(node.attributes().getOrDefault(DELAY, "0")),
        node.stat().createdRevision());
  }

  static PSortedMap<String, String> attributes(int permits, long delayMillis) {
    return TreePMap.singleton(Contender.PERMITS, Integer.toString(permits))
        .plus(DELAY, Long.toString(delayMillis));
  }
}
