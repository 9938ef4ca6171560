package dev.muster.compat.consul.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.instance.Instance;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An instance's definition in Consul's terms. An instance from another protocol is on a node named
 * after its address.
 */
public class ConsulService {
  private final String serviceName;
  final Instance instance;
  final Extras extras;
  final String node;
  final String id;

  public ConsulService(String serviceName, String instanceId, Instance instance) {
    this.serviceName = serviceName;
    this.instance = instance;
    this.extras = new Extras(instance.metadata());
    this.node = extras.text(Extras.Key.NODE, instance.address());
    this.id =
        extras.has(Extras.Key.NODE)
            ? extras.text(Extras.Key.ID, instanceId.substring(instanceId.indexOf(':') + 1))
            : instanceId;
  }

  public String name() {
    return ForeignNames.unescape(serviceName);
  }

  public String id() {
    return id;
  }

  public String node() {
    return node;
  }

  public boolean hasAgent() {
    return !extras.has(Extras.Key.NODE_ADDRESS);
  }

  public String address() {
    return extras.has(Extras.Key.NO_ADDRESS) ? "" : instance.address();
  }

  public int port() {
    return extras.has(Extras.Key.NO_PORT) ? 0 : instance.port();
  }

  /** Returns the numbers of the named ports. As in DNS, names ignore case. */
  public Map<String, Integer> namedPorts() {
    Map<String, Integer> ports = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    instance.ports().forEach(port -> ports.put(port.name(), port.number()));
    extras
        .json(Extras.Key.FIELDS)
        .path("Ports")
        .forEach(port -> ports.put(port.path("Name").asText(), port.path("Port").asInt()));
    return ports;
  }

  public int weight() {
    return instance.weight();
  }

  public Extras extras() {
    return extras;
  }

  public List<String> tags() {
    JsonNode stored = extras.json(Extras.Key.TAGS);
    return stored.isEmpty()
        ? List.copyOf(instance.tags())
        : stored.valueStream().map(JsonNode::asText).toList();
  }

  /** Returns the user's metadata, and the fields that Consul clients conventionally find there. */
  public Map<String, String> meta() {
    Map<String, String> meta = new TreeMap<>(instance.metadata());
    meta.keySet().removeIf(name -> name.startsWith(Extras.PREFIX));
    meta.computeIfAbsent("zone", name -> instance.zone());
    meta.computeIfAbsent("region", name -> instance.region());
    meta.computeIfAbsent("version", name -> instance.version());
    if (instance.ports().stream()
        .anyMatch(port ->
            port.number() == instance.port()
                && (port.name().equals("https") || "https".equals(port.protocol())))) {
      meta.putIfAbsent("secure", "true");
    }
    return meta;
  }

  /** Returns the definition as an agent lists it, and as a catalog registration accepts it. */
  public ObjectNode definition() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("ID", id())
            .put("Service", name())
            .put("Address", address())
            .put("Port", port())
            .put("EnableTagOverride", extras.has(Extras.Key.TAG_OVERRIDE));
    tags().forEach(json.putArray("Tags")::add);
    meta().forEach(json.putObject("Meta")::put);
    json.putObject("Weights")
        .put("Passing", weight())
        .put("Warning", extras.json(Extras.Key.WARNING_WEIGHT).asInt(1));
    ObjectNode tagged = taggedAddresses();
    if (!tagged.isEmpty()) {
      json.set("TaggedAddresses", tagged);
    }
    extras.copyFields(Extras.Key.FIELDS, json, "Ports", "SocketPath", "Locality", "Connect");
    return json;
  }

  private ObjectNode taggedAddresses() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (hasAgent() && NetUtil.createByteArrayFromIpAddressString(address()) != null) {
      String family = address().contains(":") ? "_ipv6" : "_ipv4";
      for (String network : List.of("lan", "wan")) {
        json.putObject(network + family).put("Address", address()).put("Port", port());
      }
    }
    extras
        .json(Extras.Key.TAGGED_ADDRESSES)
        .forEachEntry((name, value) ->
            json.putObject(name)
                .put("Address", value.path("Address").asText(""))
                .put("Port", value.path("Port").asInt()));
    return json;
  }
}
