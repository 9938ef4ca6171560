package dev.muster.compat.consul.kv;

import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** A session that can hold the locks of keys. */
public record KvSession(String id, Spec spec, long createIndex) {
  private static final String NAME = "name";
  private static final String NODE = "node";
  private static final String LOCK_DELAY = "lock-delay-nanos";
  private static final String DELETES_KEYS = "deletes-keys";
  private static final String TTL = "ttl";
  private static final String NODE_CHECKS = "node-checks";
  private static final String CHECK = "check.";
  private static final String LEASE = "lease";

  /**
   * The settings of a session.
   *
   * @param lockDelay how long its keys cannot be locked after it ends
   * @param deletesKeys whether its keys are deleted instead of released when it ends
   * @param ttl the TTL as the client wrote it, or an empty string
   * @param serviceChecks for each check, the instance of its service or the record of the node
   *     check. The session ends if one of these checks is critical or gone.
   */
  public record Spec(
      String name,
      String node,
      Duration lockDelay,
      boolean deletesKeys,
      String ttl,
      List<String> nodeChecks,
      Map<String, InstanceKey> serviceChecks) {

    /** Returns the attributes to store. The lease is the session that enforces the TTL, or 0. */
    PSortedMap<String, String> attributes(long lease) {
      Map<String, String> all = new HashMap<>();
      all.put(NAME, name);
      all.put(NODE, node);
      all.put(LOCK_DELAY, Long.toString(lockDelay.toNanos()));
      all.put(DELETES_KEYS, Boolean.toString(deletesKeys));
      all.put(TTL, ttl);
      all.put(NODE_CHECKS, String.join(",", nodeChecks));
      all.put(LEASE, Long.toString(lease));
      serviceChecks.forEach((check, key) -> all.put(CHECK + check, key.service() + "/" + key.id()));
      return Change.attributes(all);
    }
  }

  static KvSession of(String namespace, String id, Node stored) {
    Map<String, String> attributes = stored.attributes();
    String nodeChecks = attributes.getOrDefault(NODE_CHECKS, "");
    return new KvSession(
        id,
        new Spec(
            attributes.getOrDefault(NAME, ""),
            attributes.getOrDefault(NODE, ""),
            Duration.ofNanos(Long.parseLong(attributes.getOrDefault(LOCK_DELAY, "0"))),
            Boolean.parseBoolean(attributes.get(DELETES_KEYS)),
            attributes.getOrDefault(TTL, ""),
            nodeChecks.isEmpty() ? List.of() : List.of(nodeChecks.split(",", -1)),
            serviceChecks(namespace, stored)),
        stored.stat().createdRevision());
  }

  /** Returns a session's node, or null if it has ended or is about to be invalidated. */
  static @Nullable Node findLive(State state, String namespace, String id) {
    Node stored = KvNodes.SESSIONS.find(state, namespace, id);
    return stored != null && isLive(state, namespace, stored) ? stored : null;
  }

  /**
   * Returns whether the session is still valid. A restore ends all sessions, because their locks
   * may have been granted to others since the backup.
   */
  static boolean isLive(State state, String namespace, Node stored) {
    return isLive(state, namespace, stored, 0);
  }

  /**
   * Like {@link #isLive(State, String, Node)}, but skips checks that passed at a revision and have
   * not changed.
   */
  static boolean isLive(State state, String namespace, Node stored, long liveAtRevision) {
    long since = stored.stat().createdRevision() <= liveAtRevision ? liveAtRevision : 0;
    long lease = lease(stored);
    return (lease == 0 || state.sessions().containsKey(lease))
        && stored.stat().createdRevision() >= state.restoredRevision()
        && serviceChecks(namespace, stored).entrySet().stream()
            .allMatch(check ->
                isUnchanged(state, check.getValue(), since)
                    || isHealthy(state, check.getKey(), check.getValue()));
  }

  private static boolean isUnchanged(State state, InstanceKey owner, long since) {
    ServiceView service = ServiceView.at(state, owner.namespace(), owner.service());
    return since > 0
        && Math.max(service.monotonicVersion(), service.nodeRecords().version()) <= since;
  }

  static boolean isHealthy(State state, String check, InstanceKey owner) {
    return ServiceEntry.find(ServiceView.at(state, owner.namespace(), owner.service()), owner.id())
        .flatMap(entry -> entry.check(check))
        .filter(found -> found.status() != Health.CRITICAL)
        .isPresent();
  }

  static boolean isOnNode(Node stored, String node) {
    return node.equals(stored.attributes().get(NODE));
  }

  /** Returns the id of the store session that enforces the TTL, or 0 if there is no TTL. */
  static long lease(Node stored) {
    return Long.parseLong(stored.attributes().getOrDefault(LEASE, "0"));
  }

  private static Map<String, InstanceKey> serviceChecks(String namespace, Node stored) {
    Map<String, InstanceKey> checks = new TreeMap<>();
    stored
        .attributes()
        .forEach((name, value) -> {
          if (name.startsWith(CHECK)) {
            String[] parts = value.split("/", 2);
            checks.put(
                name.substring(CHECK.length()), new InstanceKey(namespace, parts[0], parts[1]));
          }
        });
    return checks;
  }
}
