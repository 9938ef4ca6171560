package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.migration.compare.ComparedServer.Response;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Reads the configurations and instances of a Nacos namespace through the v1 HTTP API. */
public final class NacosReader {
  private static final String DEFAULT_GROUP = "DEFAULT_GROUP";
  private static final int PAGE_SIZE = 100;

  private final ComparedServer old;
  private final String tenant;

  private NacosReader(ComparedServer old, String tenant) {
    this.old = old;
    this.tenant = tenant;
  }

  /** Plans the comparison. The tenant is the ID of the old server's namespace. */
  public static ComparisonPlan plan(
      ComparedServer nacos, String credentials, MusterNamespace muster, String tenant) {
    ComparedServer old =
        nacos.urls().get(0).getPath().matches("/?") ? nacos.withBasePath("/nacos") : nacos;
    String[] login = credentials.split(":", 2);
    String token =
        login.length == 1
            ? credentials
            : old.logIn("/v1/auth/users/login", "username=%s&password=%s", login[0], login[1])
                .json("/accessToken")
                .asText();
    return new NacosReader(old.authenticated(token), tenant.equals("public") ? "" : tenant)
        .plan(muster);
  }

  private ComparisonPlan plan(MusterNamespace muster) {
    Set<String> configs =
        list(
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
    Set<String> services = services(old);
    services.addAll(services(muster.adapter("/nacos")));
    List<Query> queries = new ArrayList<>();
    for (String id : configs) {
      boolean secret =
          secrets.contains(id) || id.contains("/cipher-") || SecretDetector.isSensitiveName(id);
      queries.add(Query.of("config " + id, server -> config(server, id, secret)));
    }
    services.forEach(
        name -> queries.add(new Query("service " + name, server -> instances(server, name))));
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
    return list(
        server,
        "/v1/ns/catalog/services?withInstances=false&namespaceId=%s",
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
    Response response =
        server.get(
            "/v1/cs/configs?group=%s&dataId=%s&tenant=%s", parts[0], parts[1], tenant(server));
    return response.isMissing()
        ? Optional.empty()
        : Optional.of(
            Map.of(
                "content",
                ComparedValue.of(response.bytes(), secret),
                "type",
                ComparedValue.of(response.header("Config-Type"), false)));
  }

  private Map<String, Map<String, ComparedValue>> instances(ComparedServer server, String service) {
    Map<String, Map<String, ComparedValue>> instances = new TreeMap<>();
    Response response =
        server.get("/v1/ns/instance/list?serviceName=%s&namespaceId=%s", service, tenant(server));
    for (JsonNode host : response.json("/hosts")) {
      Map<String, ComparedValue> fields = ComparedValue.fields(host, false);
      // The other fields repeat the subject or the metadata, or are generated by the server.
      fields
          .keySet()
          .removeIf(key -> !key.matches("weight|healthy|enabled|ephemeral|metadata\\..*"));
      BridgeCopies.addPairingHints(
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
