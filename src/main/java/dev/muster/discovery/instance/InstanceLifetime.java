package dev.muster.discovery.instance;

import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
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
public record InstanceLifetime(NodeLifetime life, PSortedMap<String, String> attributes) {
  private static final String LEASE = "lease";
  private static final String OWN = "own";

  public static InstanceLifetime ownLease(long session) {
    return new InstanceLifetime(
        new NodeLifetime.Ephemeral(session), TreePMap.from(Map.of(LEASE, OWN)));
  }

  public static InstanceLifetime boundTo(long session) {
    return new InstanceLifetime(new NodeLifetime.Ephemeral(session), TreePMap.empty());
  }

  public static InstanceLifetime persistent() {
    return new InstanceLifetime(NodeLifetime.persistent(), TreePMap.empty());
  }

  public InstanceLifetime with(Map<String, String> more) {
    return new InstanceLifetime(life, attributes.plusAll(more));
  }

  /** Returns whether the node's session is a lease that is opened and closed with the instance. */
  public static boolean hasOwnLease(Node node) {
    return OWN.equals(node.attributes().get(LEASE));
  }

  /** Returns the owner text for an instance's lease, truncated to the limit. */
  public static String owner(InstanceKey key) {
    String owner = "instance " + key.service() + "/" + key.id();
    return owner.substring(0, Math.min(owner.length(), Limits.SESSION_OWNER_BYTES_MAX));
  }

  public static boolean belongsTo(Node node, long session) {
    return node.stat().lifetime() instanceof NodeLifetime.Ephemeral ephemeral
        && ephemeral.session() == session;
  }

  /** Returns the session that owns the node, or null if the node is missing or persistent. */
  public static @Nullable Session sessionOf(@Nullable Node node, State state) {
    return node != null && node.stat().lifetime() instanceof NodeLifetime.Ephemeral ephemeral
        ? state.sessions().get(ephemeral.session())
        : null;
  }
}
