package dev.muster.protocol.consul.catalog;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.consul.ConsulServers;
import jakarta.inject.Singleton;
import java.util.stream.Stream;

/**
 * Builds the objects in discovery responses. They are JSON trees so that filters can select any
 * field.
 */
@Singleton
public class ConsulDocuments {
  private final String datacenter;

  ConsulDocuments(ConsulConfig config) {
    this.datacenter = config.datacenter();
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Combines objects into one JSON object, keyed by the given field of each. */
  public static ObjectNode keyedBy(String field, Stream<ObjectNode> objects) {
    ObjectNode json = object();
    objects.forEach(each -> json.set(each.path(field).asText(), each));
    return json;
  }

  public String datacenter() {
    return datacenter;
  }

  ObjectNode node(ServiceEntry entry) {
    Extras extras = entry.nodeExtras();
    String id =
        extras.text(
            Extras.Key.NODE_ID, entry.hasAgent() ? InstanceIds.uuid(entry.node()).toString() : "");
    ObjectNode json = node(id, entry.node(), entry.nodeAddress(), entry.stat().createdRevision());
    entry.nodeMeta().forEach(json.withObjectProperty("Meta")::put);
    extras.copyFields(Extras.Key.NODE_FIELDS, json, "TaggedAddresses", "Locality");
    return json;
  }

  private ObjectNode node(String id, String name, String address, long index) {
    ObjectNode json =
        object()
            .put("ID", id)
            .put("Node", name)
            .put("Address", address)
            .put("Datacenter", datacenter);
    json.putObject("TaggedAddresses").put("lan", address).put("wan", address);
    json.putObject("Meta");
    return withIndexes(json, index, index);
  }

  /** Returns the node of one of Muster's own servers. */
  ObjectNode server(String name, String address) {
    return node(InstanceIds.uuid(name).toString(), name, ConsulServers.host(address), 1);
  }

  ObjectNode service(ServiceEntry entry) {
    ObjectNode json = entry.definition();
    json.putObject("Proxy");
    json.putIfAbsent("Connect", object());
    return withIndexes(json, entry.stat().createdRevision(), entry.stat().modifiedRevision());
  }

  /** Returns a node and a service flattened into one object. */
  ObjectNode catalogService(ServiceEntry entry) {
    ObjectNode json = node(entry).put("ServiceKind", "");
    json.set("NodeMeta", json.remove("Meta"));
    service(entry)
        .forEachEntry((name, value) ->
            json.set(
                switch (name) {
                  case "Service" -> "ServiceName";
                  case "CreateIndex", "ModifyIndex" -> name;
                  default -> "Service" + name;
                },
                value));
    return json;
  }

  ObjectNode serviceHealth(ServiceEntry entry) {
    ObjectNode json = object();
    json.set("Node", node(entry));
    json.set("Service", service(entry));
    Stream.concat(nodeChecks(entry), serviceChecks(entry)).forEach(json.putArray("Checks")::add);
    return json;
  }

  Stream<ObjectNode> nodeChecks(ServiceEntry entry) {
    return entry.nodeChecks().stream().map(check -> nodeCheck(entry.node(), check));
  }

  public Stream<ObjectNode> serviceChecks(ServiceEntry entry) {
    return entry.serviceChecks().stream()
        .map(check -> {
          ObjectNode json =
              nodeCheck(entry.node(), check)
                  .put("ServiceID", entry.id())
                  .put("ServiceName", entry.name());
          entry.tags().forEach(json.putArray("ServiceTags")::add);
          return withIndexes(json, entry.stat().createdRevision(), entry.stat().modifiedRevision());
        });
  }

  public ObjectNode nodeCheck(String node, HealthCheck check) {
    ObjectNode json =
        object()
            .put("Node", node)
            .put("CheckID", check.id())
            .put("Name", check.name())
            .put("Status", check.status().text())
            .put("Notes", check.notes())
            .put("Output", check.output())
            .put("ServiceID", "")
            .put("ServiceName", "")
            .put("Type", check.type());
    json.putArray("ServiceTags");
    json.putObject("Definition");
    return withIndexes(json, 0, 0);
  }

  private static ObjectNode withIndexes(ObjectNode json, long created, long modified) {
    return json.put("CreateIndex", created).put("ModifyIndex", modified);
  }
}
