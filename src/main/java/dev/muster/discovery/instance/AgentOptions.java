package dev.muster.discovery.instance;

import dev.muster.store.core.Node;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Makes a registration behave as if a Consul agent on the instance's host had made it. Such an
 * instance keeps its health and its drain when it registers again.
 *
 * @param host the agent's address; that host's maintenance applies even if the instance advertises
 *     another
 * @param reported the self-reported health: initial for a leased instance, fixed for any other
 * @param removeAfterMillis by status component, how long it may stay critical before the leader
 *     removes the instance
 * @param nodeStamp the initial value of {@link #NODE_STAMP}; empty leaves the attribute alone
 */
public record AgentOptions(
    String host, Health reported, Map<String, Long> removeAfterMillis, String nodeStamp) {
  /**
   * The service in which each namespace stores its agents' nodes and standalone checks, so that
   * leases and probes work for them as for instances. Clients do not discover it.
   */
  public static final String NODES_SERVICE = "consul:nodes";

  /** The attribute that names the version of its node's records that an instance reflects. */
  public static final String NODE_STAMP = "node-records";

  private static final String PREFIX = "agent.";
  private static final String HOST = PREFIX + "host";
  private static final String REMOVE_AFTER = PREFIX + "remove-after.";

  public AgentOptions {
    host = InstanceAddresses.canonical(InstanceAddresses.check(host));
    removeAfterMillis = Map.copyOf(removeAfterMillis);
  }

  public AgentOptions(String host, Health reported, Map<String, Long> removeAfterMillis) {
    this(host, reported, removeAfterMillis, "");
  }

  public static @Nullable String agentHost(Node instance) {
    return instance.attributes().get(HOST);
  }

  public static Map<String, Long> removeAfterMillisOf(Node instance) {
    Map<String, Long> delays = new TreeMap<>();
    instance
        .attributes()
        .forEach((name, value) -> {
          if (name.startsWith(REMOVE_AFTER)) {
            delays.put(name.substring(REMOVE_AFTER.length()), Long.valueOf(value));
          }
        });
    return delays;
  }

  /** Replaces or removes the options in a node's attributes. */
  public static PSortedMap<String, String> writeTo(
      @Nullable AgentOptions options, PSortedMap<String, String> attributes) {
    var result =
        attributes.minusAll(
            attributes.keySet().stream().filter(name -> name.startsWith(PREFIX)).toList());
    if (options == null) {
      return result;
    }
    for (var delay : options.removeAfterMillis.entrySet()) {
      result = result.plus(REMOVE_AFTER + delay.getKey(), delay.getValue().toString());
    }
    if (!options.nodeStamp.isEmpty()) {
      result = result.plus(NODE_STAMP, options.nodeStamp);
    }
    return result.plus(HOST, options.host);
  }
}
