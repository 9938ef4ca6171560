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
public record LockDelayMarker(long session, int permits, long delayMillis, long revision) {
  private static final String DELAY = "delay-millis";

  static LockDelayMarker of(String nodeName, Node node) {
    return new LockDelayMarker(
        Contender.session(nodeName),
        Contender.permits(node),
        Long.parseLong(node.attributes().getOrDefault(DELAY, "0")),
        node.stat().createdRevision());
  }

  static PSortedMap<String, String> attributes(int permits, long delayMillis) {
    return TreePMap.singleton(Contender.PERMITS, Integer.toString(permits))
        .plus(DELAY, Long.toString(delayMillis));
  }
}
