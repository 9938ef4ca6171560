package dev.muster.access;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** All that decides who may do what. */
public final class AccessNodes {
  /** What it is below. */
  public static final Path PATH = Path.of("/muster/access");

  private AccessNodes() {}

  /**
   * Whether two states of a node let the same people do the same. When and with which browser they
   * were there last is written all the time, and does not count.
   */
  public static boolean letDoTheSame(@Nullable Node one, @Nullable Node other) {
    if (one == other) {
      return true;
    }
    if (one == null
        || other == null
        || !one.data().equals(other.data())
        || !rights(one).equals(rights(other))
        || !one.children().keySet().equals(other.children().keySet())) {
      return false;
    }
    for (Map.Entry<String, Node> child : one.children().entrySet()) {
      if (!letDoTheSame(child.getValue(), other.child(child.getKey()))) {
        return false;
      }
    }
    return true;
  }

  private static PSortedMap<String, String> rights(Node node) {
    return node.attributes().minus(Uses.LAST_USED).minus(User.LAST_SIGN_IN).minus(SignIns.BROWSERS);
  }
}
