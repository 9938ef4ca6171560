package dev.muster.compat.consul.agent;

import dev.muster.access.permission.Address;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Addresses;

/**
 * Builds the keys of node records, which are stored as instances of {@link
 * AgentOptions#NODES_SERVICE}. A record is a Consul node registered through the catalog, or a
 * standalone check: a node check, or a service check that its instance cannot store, such as a
 * second TTL check.
 */
public final class NodeRecords {
  public static final String NODE_ID = "node";

  /** Limited because every query of a service decodes the records of its nodes. */
  public static final int PER_NODE_MAX = 256;

  static final String COMPONENT_PREFIX = "node-check:";

  private NodeRecords() {}

  public static String checkId(String check) {
    return "check:" + check;
  }

  public static InstanceKey key(String namespace, String node, String recordId) {
    return new InstanceKey(namespace, AgentOptions.NODES_SERVICE, InstanceIds.of(node, recordId));
  }

  /** Returns the status component under which a failing standalone check appears in an instance. */
  public static String component(String check) {
    return COMPONENT_PREFIX + InstanceIds.escape(check);
  }

  /** Returns the value of {@link Extras.Key#OWNER} in the standalone checks of an instance. */
  public static String owner(InstanceKey instance) {
    return instance.service() + "/" + instance.id();
  }

  /** Returns the address whose permissions apply: for a check of a service, that service's. */
  public static Address address(InstanceKey key, Instance stored) {
    String service = key.service();
    if (service.equals(AgentOptions.NODES_SERVICE)) {
      service = new Extras(stored.metadata()).text(Extras.Key.OWNER, service).split("/", 2)[0];
    }
    return Addresses.service(key.namespace(), service);
  }
}
