package dev.muster.coordination.sync;

import dev.muster.store.core.Node;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * What keeps back the permits of a holder that has died: written with the holder, deleted with its
 * release, and in force for a while where it is found without it.
 *
 * @param revision since which the session held them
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
