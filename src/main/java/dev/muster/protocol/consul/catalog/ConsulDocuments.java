package dev.muster.protocol.consul.catalog;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.protocol.consul.ConsulConfig;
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
    ObjectNode json =
        object()
            .put(
                "ID",
                entry
                    .nodeExtras()
                    .text(
                        Extras.Key.NODE_ID,
                        entry.hasAgent() ? InstanceIds.uuid(entry.node()).toString() : ""))
            .put("Node", entry.node())
            .put("Address", entry.nodeAddress())
            .put("Datacenter", datacenter);
    json.putObject("TaggedAddresses")
        .put("lan", entry.nodeAddress())
        .put("wan", entry.nodeAddress());
    entry.nodeMeta().forEach(json.putObject("Meta")::put);
    return withIndexes(json, entry.stat().createdRevision(), entry.stat().createdRevision());
  }

  ObjectNode service(ServiceEntry entry) {
    ObjectNode json = entry.definition();
    json.putObject("Proxy");
    json.putObject("Connect");
    return withIndexes(json, entry.stat().createdRevision(), entry.stat().modifiedRevision());
  }

  /** Returns a node and a service flattened into one object. */
  ObjectNode catalogService(ServiceEntry entry) {
    ObjectNode json = node(entry).put("ServiceKind", "");
    json.set("NodeMeta", json.remove("Meta"));
    service(entry)
        .forEachEntry(
            (name, value) ->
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
        .map(
            check -> {
              ObjectNode json =
                  nodeCheck(entry.node(), check)
                      .put("ServiceID", entry.id())
                      .put("ServiceName", entry.name());
              entry.tags().forEach(json.putArray("ServiceTags")::add);
              return withIndexes(
                  json, entry.stat().createdRevision(), entry.stat().modifiedRevision());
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
