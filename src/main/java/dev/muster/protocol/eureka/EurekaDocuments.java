package dev.muster.protocol.eureka;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.format.json.Json;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Assembles JSON responses from encoded instances. */
final class EurekaDocuments {
  private EurekaDocuments() {}

  static byte[] instance(ListedInstance instance) {
    return Json.encode(root().putRawValue("instance", new RawValue(instance.json())));
  }

  static byte[] application(String app, Collection<ListedInstance> instances) {
    ObjectNode root = root();
    fill(root.putObject("application"), app, instances);
    return Json.encode(root);
  }

  /**
   * Lists instances by application.
   *
   * @param all the client's instances after it applies the response, for the hash code
   */
  static byte[] applications(
      long version, Collection<ListedInstance> listed, Collection<ListedInstance> all) {
    ObjectNode root = root();
    ArrayNode apps =
        root.putObject("applications")
            .put("versions__delta", Long.toString(version))
            .put("apps__hashcode", countByStatus(all))
            .putArray("application");
    listed.stream()
        .collect(
            Collectors.groupingBy(
                instance -> instance.key().app(), TreeMap::new, Collectors.toList()))
        .forEach((app, instances) -> fill(apps.addObject(), app, instances));
    return Json.encode(root);
  }

  /** Returns Eureka's hash code, such as {@code DOWN_1_UP_7_}. */
  private static String countByStatus(Collection<ListedInstance> instances) {
    Map<EurekaStatus, Integer> counts = new EnumMap<>(EurekaStatus.class);
    instances.forEach(instance -> counts.merge(instance.status(), 1, Integer::sum));
    return counts.entrySet().stream()
        .map(count -> count.getKey() + "_" + count.getValue() + "_")
        .collect(Collectors.joining());
  }

  private static void fill(
      ObjectNode application, String app, Collection<ListedInstance> instances) {
    ArrayNode array = application.put("name", app).putArray("instance");
    instances.forEach(instance -> array.addRawValue(new RawValue(instance.json())));
  }

  private static ObjectNode root() {
    return JsonNodeFactory.instance.objectNode();
  }
}
