package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.migration.compare.ComparedServer.Response;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import dev.muster.outbound.NacosApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Reads the configurations and instances of a Nacos namespace on one server. Nacos 3 is read
 * through its v3 HTTP API, and Nacos 2 and Muster through v1.
 */
public final class NacosReader {
  private static final String DEFAULT_GROUP = "DEFAULT_GROUP";
  private static final int PAGE_SIZE = 100;

  private final NacosApi<Response> api;
  private final BridgeCopies copies;

  /** The listed services by their grouped names. In v3, they have their instances. */
  private Map<String, JsonNode> catalog = Map.of();

  private NacosReader(NacosApi<Response> api, BridgeCopies copies) {
    this.api = api;
    this.copies = copies;
  }

  /** Plans the comparison. The tenant is the ID of the old server's namespace. */
  public static ComparisonPlan plan(
      ComparedServer nacos, String credentials, MusterNamespace muster, String tenant) {
    ComparedServer old =
        nacos.urls().getFirst().getPath().matches("/?")
            ? nacos.withBasePath(NacosApi.DEFAULT_PATH)
            : nacos;
    ComparedServer adapter = muster.adapter("/nacos");
    BridgeCopies copies = muster.copies("nacos", old);
    var ofOld = new NacosReader(new NacosApi<>(old, credentials, tenant), copies);
    // Muster's base URL already names the namespace.
    var ofMuster = new NacosReader(new NacosApi<>(adapter, "", ""), copies);
    Function<ComparedServer, NacosReader> reader = server -> server.equals(old) ? ofOld : ofMuster;

    ofOld.servicePage(1, 1); // Finds out which API the server has.
    Set<String> configs = new TreeSet<>(ofOld.configs());
    Set<String> secrets = new TreeSet<>();
    for (Item item : muster.items(false)) {
      String id = item.segments().size() == 1 ? DEFAULT_GROUP + "/" + item.name() : item.name();
      if (item.segments().size() <= 2) {
        configs.add(id);
      }
      if (item.secret()) {
        secrets.add(id);
      }
    }
    ofOld.readCatalog();
    ofMuster.readCatalog();
    Set<String> services = new TreeSet<>(ofMuster.catalog.keySet());
    services.addAll(ofOld.catalog.keySet());
    List<Query> queries = new ArrayList<>();
    for (String id : configs) {
      boolean secret =
          secrets.contains(id) || id.contains("/cipher-") || SecretDetector.isSensitiveName(id);
      queries.add(Query.of("config " + id, server -> reader.apply(server).config(id, secret)));
    }
    for (String name : services) {
      queries.add(
          new Query(
              "service " + name,
              server -> {
                var subjects = reader.apply(server).instances(name);
                if (ofOld.catalog.containsKey(name)) {
                  reader
                      .apply(server)
                      .routingRules(name, server.equals(adapter))
                      .forEach(rule -> subjects.put(rule, Map.of()));
                }
                return subjects;
              }));
    }
    return new ComparisonPlan(
        old,
        adapter,
        queries,
        List.of(
            "Every configuration and enabled instance of the Nacos namespace '%s', in all groups."
                .formatted(tenant.isEmpty() ? "public" : tenant),
            "Beta and gray releases are not compared."));
  }

  /** Returns the names of the configurations, as {@code GROUP/DATA_ID}. */
  private Set<String> configs() {
    return readPages(
            api::configPage,
            "/totalCount",
            "/pageItems",
            each -> NacosApi.group(each) + "/" + each.path("dataId").asText())
        .keySet();
  }

  private void readCatalog() {
    String name = api.isV3() ? "serviceName" : "name";
    catalog =
        readPages(
            this::servicePage,
            api.isV3() ? "/totalCount" : "/count",
            api.isV3() ? "/pageItems" : "/serviceList",
            each -> each.path("groupName").asText() + "@@" + each.path(name).asText());
  }

  /** Collects all pages' elements by name, and fails if they are fewer than the server's total. */
  private Map<String, JsonNode> readPages(
      BiFunction<Integer, Integer, Response> page,
      String total,
      String elements,
      Function<JsonNode, String> name) {
    Map<String, JsonNode> all = new HashMap<>();
    for (int number = 1; ; number++) {
      Response response = page.apply(number, PAGE_SIZE);
      int before = all.size();
      api.data(response, "").at(elements).forEach(each -> all.put(name.apply(each), each));
      if (all.size() >= api.data(response, total).asInt()) {
        return all;
      }
      if (all.size() == before) {
        throw response.failure("an incomplete list");
      }
    }
  }

  private Response servicePage(int number, int size) {
    String query = "&namespaceId=%s&pageNo=%s&pageSize=%s";
    return api.list(
        "/v1/ns/catalog/services?withInstances=false" + query,
        "/v3/admin/ns/service/list?withInstances=true" + query,
        api.tenant(),
        number,
        size);
  }

  private Optional<Map<String, ComparedValue>> config(String id, boolean secret) {
    String[] parts = id.split("/", 2);
    Response response = api.send("GET", api.configPath(parts[0], parts[1]), "");
    if (response.isMissing()) {
      return Optional.empty();
    }
    byte[] content = api.content(response);
    String type =
        api.isV3()
            ? api.data(response, "").path("type").asText("text")
            : response.header("Config-Type");
    return Optional.of(
        Map.of(
            "content", ComparedValue.of(content, secret), "type", ComparedValue.of(type, false)));
  }

  /** Describes those of a service's settings that change which instances its consumers get. */
  private List<String> routingRules(String service, boolean isMuster) {
    String[] parts = service.split("@@", 2);
    String query = "/ns/service?groupName=%s&serviceName=%s&namespaceId=%s";
    Response response = api.get(api.adminPath() + query, parts[0], parts[1], api.tenant());
    if (isMuster && !response.isSuccess()) {
      return List.of(); // Muster does not know a service without instances and settings.
    }
    JsonNode definition = api.data(response, "");
    List<String> rules = new ArrayList<>();
    float threshold = definition.path("protectThreshold").floatValue();
    if (threshold > 0) {
      rules.add("service %s protectThreshold %s".formatted(service, threshold));
    }
    String selector = definition.at("/selector/expression").asText("");
    if (!selector.isEmpty()) {
      rules.add("service %s selector %s".formatted(service, selector));
    }
    return Collections.unmodifiableList(rules);
  }

  /** Returns a service's enabled instances. */
  private Iterable<JsonNode> hosts(String service) {
    if (!api.isV3()) {
      return api.get("/v1/ns/instance/list?serviceName=%s&namespaceId=%s", service, api.tenant())
          .json("/hosts");
    }
    return catalog
        .getOrDefault(service, MissingNode.getInstance())
        .path("clusterMap")
        .valueStream()
        .flatMap(cluster -> cluster.path("hosts").valueStream())
        .filter(host -> host.path("enabled").asBoolean())
        .toList();
  }

  private Map<String, Map<String, ComparedValue>> instances(String service) {
    Map<String, Map<String, ComparedValue>> instances = new TreeMap<>();
    for (JsonNode host : hosts(service)) {
      Map<String, ComparedValue> fields = ComparedValue.fields(host, false);
      // The other fields repeat the subject or the metadata, or are generated by the server.
      fields
          .keySet()
          .removeIf(key -> !key.matches("weight|healthy|enabled|ephemeral|metadata\\..*"));
      copies.addPairingHints(
          fields,
          host.path("ip").asText() + ":" + host.path("port").asText(),
          host.path("healthy").asBoolean() && host.path("weight").asDouble() > 0);
      instances.put(
          "service %s instance %s:%s in %s"
              .formatted(
                  service,
                  host.path("ip").asText(),
                  host.path("port").asText(),
                  host.path("clusterName").asText()),
          fields);
    }
    return instances;
  }
}
