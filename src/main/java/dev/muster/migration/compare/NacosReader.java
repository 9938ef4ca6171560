package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.migration.compare.ComparedServer.Response;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Reads the configurations and instances of a Nacos namespace. Nacos 3 is read through its v3 HTTP
 * API, and Nacos 2 and Muster through v1.
 */
public final class NacosReader {
  private static final String DEFAULT_GROUP = "DEFAULT_GROUP";
  private static final int PAGE_SIZE = 100;
  private static final String V1_SERVICES =
      "/v1/ns/catalog/services?withInstances=false&namespaceId=%s";
  private static final String V3_SERVICES =
      "/v3/admin/ns/service/list?withInstances=true&namespaceId=%s";

  private final ComparedServer old;
  private final String tenant;

  private final BridgeCopies copies;

  /** The services of a server with the v3 API by their grouped names, with their instances. */
  private final Map<String, JsonNode> catalog = new HashMap<>();

  private final boolean isV3;

  private NacosReader(ComparedServer old, String tenant, BridgeCopies copies) {
    this.old = old;
    this.tenant = tenant;
    this.copies = copies;
    String page = "&pageNo=1&pageSize=1";
    Response v1 = old.get(V1_SERVICES + page, tenant);
    Response v3 = v1.isSuccess() ? v1 : old.get(V3_SERVICES + page, tenant);
    this.isV3 = !v1.isSuccess() && (v3.isSuccess() || v3.isDenied());
  }

  /** Plans the comparison. The tenant is the ID of the old server's namespace. */
  public static ComparisonPlan plan(
      ComparedServer nacos, String credentials, MusterNamespace muster, String tenant) {
    ComparedServer old =
        nacos.urls().get(0).getPath().matches("/?") ? nacos.withBasePath("/nacos") : nacos;
    return new NacosReader(
            old.authenticated(token(old, credentials)),
            tenant.equals("public") ? "" : tenant,
            muster.copies("nacos", old))
        .plan(muster);
  }

  /** Logs in if the credentials are {@code USER:PASSWORD}. Other credentials are a token. */
  private static String token(ComparedServer old, String credentials) {
    String[] login = credentials.split(":", 2);
    if (login.length == 1) {
      return credentials;
    }
    String form = "username=%s&password=%s";
    Response response = old.logIn("/v1/auth/users/login", form, login[0], login[1]);
    if (!response.isSuccess() && !response.isDenied()) {
      response = old.logIn("/v3/auth/user/login", form, login[0], login[1]);
    }
    return response.json("/accessToken").asText();
  }

  private ComparisonPlan plan(MusterNamespace muster) {
    Set<String> configs =
        isV3
            ? list(
                old,
                "/v3/admin/cs/config/list?search=accurate&dataId=&groupName=&namespaceId=%s",
                "/data/totalCount",
                "/data/pageItems",
                each -> each.path("groupName").asText() + "/" + each.path("dataId").asText())
            : list(
                old,
                "/v1/cs/configs?search=accurate&dataId=&group=&tenant=%s",
                "/totalCount",
                "/pageItems",
                each -> each.path("group").asText() + "/" + each.path("dataId").asText());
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
    Set<String> oldServices = services(old);
    Set<String> services = services(muster.adapter("/nacos"));
    services.addAll(oldServices);
    List<Query> queries = new ArrayList<>();
    for (String id : configs) {
      boolean secret =
          secrets.contains(id) || id.contains("/cipher-") || SecretDetector.isSensitiveName(id);
      queries.add(Query.of("config " + id, server -> config(server, id, secret)));
    }
    for (String name : services) {
      queries.add(
          new Query(
              "service " + name,
              server -> {
                var subjects = instances(server, name);
                if (oldServices.contains(name)) {
                  routingRules(server, name).forEach(rule -> subjects.put(rule, Map.of()));
                }
                return subjects;
              }));
    }
    return new ComparisonPlan(
        old,
        muster.adapter("/nacos"),
        queries,
        List.of(
            "Every configuration and enabled instance of the Nacos namespace '%s', in all groups."
                .formatted(tenant.isEmpty() ? "public" : tenant),
            "Beta and gray releases are not compared."));
  }

  private Set<String> services(ComparedServer server) {
    if (usesV3(server)) {
      return list(
          server,
          V3_SERVICES,
          "/data/totalCount",
          "/data/pageItems",
          each -> {
            String name =
                each.path("groupName").asText() + "@@" + each.path("serviceName").asText();
            catalog.put(name, each);
            return name;
          });
    }
    return list(
        server,
        V1_SERVICES,
        "/count",
        "/serviceList",
        each -> each.path("groupName").asText() + "@@" + each.path("name").asText());
  }

  /** Collects names from all pages, and fails if they are fewer than the server's total. */
  private Set<String> list(
      ComparedServer server,
      String path,
      String total,
      String elements,
      Function<JsonNode, String> name) {
    Set<String> names = new TreeSet<>();
    for (int page = 1; ; page++) {
      Response response =
          server.get(path + "&pageNo=%s&pageSize=%s", tenant(server), page, PAGE_SIZE);
      int before = names.size();
      response.json("").at(elements).forEach(each -> names.add(name.apply(each)));
      if (names.size() >= response.json(total).asInt()) {
        return names;
      }
      if (names.size() == before) {
        throw response.failure("an incomplete list");
      }
    }
  }

  private Optional<Map<String, ComparedValue>> config(
      ComparedServer server, String id, boolean secret) {
    String[] parts = id.split("/", 2);
    boolean v3 = usesV3(server);
    Response response =
        server.get(
            v3
                ? "/v3/admin/cs/config?groupName=%s&dataId=%s&namespaceId=%s"
                : "/v1/cs/configs?group=%s&dataId=%s&tenant=%s",
            parts[0],
            parts[1],
            tenant(server));
    if (response.isMissing()) {
      return Optional.empty();
    }
    byte[] content =
        v3
            ? response.json("/data/content").asText().getBytes(StandardCharsets.UTF_8)
            : response.bytes();
    String type =
        v3 ? response.json("/data").path("type").asText("text") : response.header("Config-Type");
    return Optional.of(
        Map.of(
            "content", ComparedValue.of(content, secret), "type", ComparedValue.of(type, false)));
  }

  /** Describes those of a service's settings that change which instances its consumers get. */
  private List<String> routingRules(ComparedServer server, String service) {
    String[] parts = service.split("@@", 2);
    String query = "/ns/service?groupName=%s&serviceName=%s&namespaceId=%s";
    Response response =
        server.get(
            (usesV3(server) ? "/v3/admin" : "/v1") + query, parts[0], parts[1], tenant(server));
    if (!server.equals(old) && !response.isSuccess()) {
      return List.of(); // Muster does not know a service without instances and settings.
    }
    JsonNode definition = response.json(usesV3(server) ? "/data" : "");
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
  private Iterable<JsonNode> hosts(ComparedServer server, String service) {
    if (!usesV3(server)) {
      return server
          .get("/v1/ns/instance/list?serviceName=%s&namespaceId=%s", service, tenant(server))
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

  private boolean usesV3(ComparedServer server) {
    return isV3 && server.equals(old);
  }

  private Map<String, Map<String, ComparedValue>> instances(ComparedServer server, String service) {
    Map<String, Map<String, ComparedValue>> instances = new TreeMap<>();
    for (JsonNode host : hosts(server, service)) {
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

  /** Returns an empty tenant for Muster, whose base URL already names the namespace. */
  private String tenant(ComparedServer server) {
    return server.equals(old) ? tenant : "";
  }
}
