package dev.muster.cli.sync;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the server's instances into the maps that a template sees.
 *
 * <p>Whoever registers an instance chooses its text. A template therefore gets only single words,
 * which cannot end a directive, start another one or begin a comment. A value that a proxy would
 * refuse is replaced or left out here, because a refused file would stop every service's updates.
 */
final class TemplateInstances {
  static final String METADATA = "metadata";

  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._:/=+@-]{1,255}");
  private static final Pattern NOT_IN_SERVER_NAME = Pattern.compile("[^A-Za-z0-9._:-]");
  private static final int HAPROXY_WEIGHT_MAX = 256;

  private record Reachable(JsonNode json, String ip, int port) {}

  /** An instance's metadata, which a template can read only one entry at a time. */
  final class Metadata {
    private final InstanceLists.Query query;
    private final JsonNode instance;

    private Metadata(InstanceLists.Query query, JsonNode instance) {
      this.query = query;
      this.instance = instance;
    }

    /** Returns an entry with the default's type. Warns if the default has to replace it. */
    Object get(String key, Object fallback) {
      String text = instance.path(METADATA).path(key).asText();
      if (text.isEmpty()) {
        return fallback;
      }
      String expected;
      if (fallback instanceof Number) {
        if (text.matches("[0-9]{1,9}")) {
          return Integer.valueOf(text);
        }
        expected = "a whole number";
      } else if (fallback instanceof Boolean) {
        if (TemplateValues.typed(text) instanceof Boolean flag) {
          return flag;
        }
        expected = "true or false";
      } else {
        if (Stream.of(text.split(",", -1)).allMatch(TemplateInstances::isWord)) {
          return text;
        }
        expected = "a word, or words with commas between them";
      }
      warn(
          query,
          instance,
          "has metadata '%s' that is not %s, so templates get the default"
              .formatted(key, expected));
      return fallback;
    }

    @Override
    public String toString() {
      return METADATA;
    }
  }

  private final Function<String, List<String>> resolver;
  private final Consumer<String> warnings;

  /** The last IP address of each address in use. It stands in while the name does not resolve. */
  private final Map<String, String> knownIps = new HashMap<>();

  private final Set<String> addressesInUse = new HashSet<>();

  /**
   * Creates a converter.
   *
   * @param resolver returns the IP addresses of a host name or an IP address, or none
   */
  TemplateInstances(Function<String, List<String>> resolver, Consumer<String> warnings) {
    this.resolver = resolver;
    this.warnings = warnings;
  }

  static List<String> lookUp(String address) {
    try {
      return Stream.of(InetAddress.getAllByName(address)).map(InetAddress::getHostAddress).toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  /**
   * Returns whether a proxy should use a listed instance. The server lists one that is critical
   * only for the health {@code any}, which leaves the checks to the proxy.
   */
  static boolean getsTraffic(JsonNode instance) {
    return !instance.at("/traffic/result").asText().equals("out")
        || (instance.at("/traffic/reason").asText().equals("critical") && weight(instance) > 0);
  }

  /** Returns the instances that get traffic, and that a proxy can connect to. */
  List<Map<String, Object>> of(InstanceLists.Query query, List<JsonNode> listed) {
    List<Reachable> reachable = new ArrayList<>();
    for (JsonNode instance : listed) {
      if (!getsTraffic(instance)) {
        continue;
      }
      int port = port(instance, query.filters().get("port"));
      String ip = ip(instance.path("address").asText());
      if (port == 0 || ip == null) {
        warn(
            query,
            instance,
            "is left out: " + (port == 0 ? "it has no port" : "its host is unknown"));
      } else {
        reachable.add(new Reachable(instance, ip, port));
      }
    }
    int weightMax = reachable.stream().mapToInt(each -> weight(each.json)).max().orElse(1);
    Set<String> ids = new HashSet<>();
    List<Map<String, Object>> instances = new ArrayList<>();
    for (Reachable each : reachable) {
      Map<String, Object> fields = labels(query, each.json);
      fields.put("id", uniqueName(each.json.path("id").asText(), ids));
      fields.put("address", word(each.json.path("address")));
      fields.put("port", each.port);
      fields.put(
          "endpoint", (each.ip.contains(":") ? "[" + each.ip + "]" : each.ip) + ":" + each.port);
      fields.put("weight", weight(each.json));
      fields.put("weight256", weight256(weight(each.json), weightMax));
      instances.add(fields);
    }
    return instances;
  }

  /** Forgets the addresses that no list has had since the last call. */
  void forgetUnused() {
    knownIps.keySet().retainAll(addressesInUse);
    addressesInUse.clear();
  }

  private Map<String, Object> labels(InstanceLists.Query query, JsonNode instance) {
    Map<String, Object> fields = new TreeMap<>();
    for (String name : List.of("zone", "region", "version")) {
      fields.put(name, word(instance.path(name)));
    }
    if (instance.hasNonNull("version") && !isWord(instance.path("version").asText())) {
      warn(query, instance, "has a version that is not a single word, so templates get 'unknown'");
    }
    fields.put(
        "tags",
        instance
            .path("tags")
            .valueStream()
            .map(JsonNode::asText)
            .filter(TemplateInstances::isWord)
            .toList());
    fields.put(METADATA, new Metadata(query, instance));
    return fields;
  }

  /** Keeps a name's previous IP address if possible, so that round-robin DNS causes no reloads. */
  private @Nullable String ip(String address) {
    if (addressesInUse.add(address)) {
      List<String> ips = resolver.apply(address);
      String known = knownIps.get(address);
      if (!ips.isEmpty() && (known == null || !ips.contains(known))) {
        knownIps.put(address, ips.get(0));
      }
    }
    return knownIps.get(address);
  }

  private void warn(InstanceLists.Query query, JsonNode instance, String text) {
    warnings.accept(
        "The instance %s of %s %s.".formatted(instance.path("id").asText(), query.service(), text));
  }

  private static int port(JsonNode instance, @Nullable String name) {
    return instance
        .path("ports")
        .valueStream()
        .filter(port -> port.path("name").asText().equals(name))
        .findFirst()
        .orElse(instance)
        .path("port")
        .asInt();
  }

  private static int weight(JsonNode instance) {
    return instance.path("weight").asInt(1);
  }

  /** Scales weights into HAProxy's range: 1,000, 500 and 1 become 256, 128 and 1. */
  private static int weight256(int weight, int weightMax) {
    return weightMax <= HAPROXY_WEIGHT_MAX
        ? weight
        : Math.max(1, Math.round((float) weight * HAPROXY_WEIGHT_MAX / weightMax));
  }

  /** Returns an ID that HAProxy accepts as a server's name, and adds it to those that are taken. */
  private static String uniqueName(String id, Set<String> taken) {
    String plain = NOT_IN_SERVER_NAME.matcher(id).replaceAll("_");
    String name = plain;
    for (int number = 2; !taken.add(name); number++) {
      name = plain + "_" + number;
    }
    return name;
  }

  private static String word(JsonNode value) {
    return value.isTextual() && isWord(value.asText()) ? value.asText() : "unknown";
  }

  private static boolean isWord(String text) {
    return WORD.matcher(text).matches();
  }
}
