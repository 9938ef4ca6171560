package dev.muster.discovery;

import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The lifetime of an instance's node. An attribute distinguishes a lease, which is a session opened
 * for this instance alone, from a client's session, which must outlive the instance.
 */
record Lifetime(Life life, PSortedMap<String, String> attributes) {
  private static final String LEASE = "lease";
  private static final String OWN = "own";

  static Lifetime own(long session) {
    return new Lifetime(new Life.Ephemeral(session), TreePMap.from(Map.of(LEASE, OWN)));
  }

  static Lifetime boundTo(long session) {
    return new Lifetime(new Life.Ephemeral(session), TreePMap.empty());
  }

  static Lifetime persistent() {
    return new Lifetime(Life.persistent(), TreePMap.empty());
  }

  /** Returns whether the node's session is a lease that is opened and closed with the instance. */
  static boolean isOwn(Node node) {
    return OWN.equals(node.attributes().get(LEASE));
  }

  /** Returns the owner text for an instance's lease, truncated to the limit. */
  static String owner(InstanceKey key) {
    String owner = "instance " + key.service() + "/" + key.id();
    return owner.length() <= Limits.SESSION_OWNER_BYTES_MAX
        ? owner
        : owner.substring(0, Limits.SESSION_OWNER_BYTES_MAX);
  }

  static boolean belongsTo(Node node, long session) {
    return node.stat().life() instanceof Life.Ephemeral ephemeral && ephemeral.session() == session;
  }

  /** Returns the session that owns the node, or null if the node is missing or persistent. */
  static @Nullable Session sessionOf(@Nullable Node node, State state) {
    return node != null && node.stat().life() instanceof Life.Ephemeral ephemeral
        ? state.sessions().get(ephemeral.session())
        : null;
  }
}
